package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.NbdLimits;
import io.ashlar.dataplane.nbd.NbdListener;
import io.ashlar.dataplane.nbd.NbdServer;
import io.ashlar.dataplane.nbd.protocol.TlsMode;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.dataplane.volume.VolumeDirectory;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.BulkExport;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A real NBD server on the loopback with one export, which has a single block of data. It counts
 * requests.
 */
public final class SparseExport implements VolumeDirectory, AttachedVolume, AutoCloseable {

    static final int EXTENTS = 200;
    static final long EXTENT_BYTES = 16L << 30;
    public static final long SIZE = EXTENTS * EXTENT_BYTES;
    public static final long DATA_AT = 170 * EXTENT_BYTES + Blocks.SIZE;

    private static final VolumeId ID = new VolumeId(1);

    final AtomicInteger queries = new AtomicInteger();
    final AtomicInteger reads = new AtomicInteger();

    private final EventLoopGroup loops = Transport.best().loops(1);
    private final NbdServer server =
            new NbdServer(
                    loops,
                    this,
                    AccessRules.OPEN,
                    Optional.empty(),
                    NbdLimits.standard(),
                    new Metrics());

    private final AttachedVolume served;

    public SparseExport() {
        this(volume -> volume);
    }

    /** Serves a wrapper of the export. */
    public SparseExport(UnaryOperator<AttachedVolume> wrapper) {
        served = wrapper.apply(this);
        server.start(
                List.of(
                        new NbdListener(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                TlsMode.OFF)));
    }

    public HostPort address() {
        return new HostPort(
                "127.0.0.1", ((InetSocketAddress) server.addresses().getFirst()).getPort());
    }

    public SnapshotSource source() {
        List<ExtentId> extents =
                LongStream.rangeClosed(1, EXTENTS).mapToObj(ExtentId::new).toList();
        VolumeRow volume =
                new VolumeRow(
                        ID, "db", SIZE, EXTENT_BYTES, extents, new VolumePolicy(1, 1), Lease.NEVER);
        return new SnapshotSource(
                new VolumeView(volume, List.of(), Map.of(), Map.of(), List.of(), List.of(), false),
                new SnapshotRow(
                        new SnapshotId(1),
                        ID,
                        "s",
                        SIZE,
                        0,
                        extents.stream().map(id -> new ExtentCut(id, 1, 1)).toList()),
                new BulkExport(
                        List.of(address()),
                        info().name(),
                        Optional.empty(),
                        () -> {},
                        Duration.ofMinutes(1)));
    }

    @Override
    public void list(Reply<List<ExportInfo>> reply) {
        reply.done(List.of(info()));
    }

    @Override
    public void find(String name, Reply<ExportInfo> reply) {
        reply.done(served.info());
    }

    @Override
    public void attach(String name, Reply<AttachedVolume> reply) {
        reply.done(served);
    }

    @Override
    public ExportInfo info() {
        return new ExportInfo("db@s", SIZE, Optional.of(ID));
    }

    @Override
    public EventLoop loop() {
        return loops.next();
    }

    @Override
    public void read(long offset, int length, Reply<byte[]> reply) {
        reads.incrementAndGet();
        byte[] data = new byte[length];
        if (offset <= DATA_AT && DATA_AT < offset + length) {
            data[(int) (DATA_AT - offset)] = 1;
        }
        reply.done(data);
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        queries.incrementAndGet();
        reply.done(
                List.of(
                        offset == DATA_AT
                                ? new Allocation(Blocks.SIZE, Allocation.Kind.DATA)
                                : new Allocation(
                                        offset < DATA_AT
                                                ? Math.min(length, DATA_AT - offset)
                                                : length,
                                        Allocation.Kind.HOLE)));
    }

    @Override
    public void changes(String since, long offset, long length, Reply<List<Allocation>> reply) {
        if (SnapshotMark.parse(since)
                .flatMap(mark -> mark.of((int) (offset / EXTENT_BYTES)))
                .isPresent()) {
            allocation(offset, length, reply);
        } else {
            reply.failed(ErrorCode.INVALID, "the mark lacks this extent");
        }
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        reply.failed(ErrorCode.READ_ONLY, "a snapshot");
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        reply.failed(ErrorCode.READ_ONLY, "a snapshot");
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        reply.failed(ErrorCode.READ_ONLY, "a snapshot");
    }

    @Override
    public void flush(Reply<Done> reply) {
        reply.done(Done.DONE);
    }

    @Override
    public void onLost(Runnable action) {}

    @Override
    public void detach() {}

    @Override
    public void close() {
        server.close();
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
