package io.ashlar.ops.volume;

import static io.ashlar.ops.backup.store.SparseExport.DATA_AT;
import static io.ashlar.ops.backup.store.SparseExport.SIZE;
import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.store.log.StoredSize;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.DelegatingVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.SpaceDemand;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.SnapshotSource.Changed;
import io.ashlar.ops.backup.store.SparseExport;
import io.ashlar.ops.snapshot.VolumeExports;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rewrites a scripted volume through a real NBD server. */
@Timeout(60)
class RewriteTargetTest {

    private static final int MIB = 1 << 20;

    private final MemoryCluster cluster = new MemoryCluster(() -> 1);
    private final List<Changed> changed = new CopyOnWriteArrayList<>();
    private final AtomicInteger flushes = new AtomicInteger();
    private volatile Consumer<Reply<Done>> firstFlush = reply -> reply.done(Done.DONE);
    private volatile Runnable disconnect = () -> {};
    private volatile boolean zeroed;

    @AutoClose private final SparseExport snapshot = new SparseExport();
    @AutoClose private final SparseExport server = new SparseExport(Volume::new);
    private final VolumeView view = createVolume();
    @AutoClose private final RewriteAttempt attempt = start(1);

    @AutoClose
    private final RewriteTarget target = new RewriteTarget(new VolumeExports(cluster), attempt);

    /** Has the snapshot's block of data until that is zeroed. */
    private final class Volume extends DelegatingVolume {

        Volume(AttachedVolume content) {
            super(content);
        }

        @Override
        public ExportInfo info() {
            return new ExportInfo("db", SIZE);
        }

        @Override
        public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
            if (zeroed) {
                reply.done(List.of(new Allocation(length, Allocation.Kind.HOLE)));
            } else {
                super.allocation(offset, length, reply);
            }
        }

        @Override
        public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
            changed.add(new Changed(offset, data.length, true));
            reply.done(Done.DONE);
        }

        @Override
        public void zero(
                long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
            if (offset == DATA_AT) {
                zeroed = true;
            }
            changed.add(new Changed(offset, length, false));
            reply.done(Done.DONE);
        }

        @Override
        public void flush(Reply<Done> reply) {
            if (flushes.incrementAndGet() == 1) {
                firstFlush.accept(reply);
            } else {
                reply.done(Done.DONE);
            }
        }

        @Override
        public void onLost(Runnable action) {
            disconnect = action;
        }
    }

    private VolumeView createVolume() {
        cluster.accept(
                new Command.RegisterServer(
                        new ServerId("server"),
                        new UUID(3, 1),
                        1,
                        "zone",
                        new HostPort("127.0.0.1", 7001),
                        server.address(),
                        List.of(MemoryCluster.device(1, "/disk", 2 * SIZE))));
        cluster.ask(new Query.Heartbeat(new ServerId("server"), 1, MemoryCluster.CURRENT));
        return cluster.create("db", SIZE, 1);
    }

    private RewriteAttempt start(int number) {
        UUID id = new UUID(5, number);
        var source =
                new RewriteSource(RewriteSource.Kind.RESTORE, "db@s", "1", 0, "/store", "", false);
        RewriteRow row =
                RewriteRow.of(
                        view.volume().id(),
                        id,
                        source,
                        "previous",
                        RewriteProgress.Undo.NONE,
                        id,
                        "a test");
        return RewriteAttempt.start(cluster, cluster.volume("db").volume(), row, false);
    }

    private static Changed block(long offset, boolean data) {
        return new Changed(offset, Blocks.SIZE, data);
    }

    private void resumeRevert(SnapshotCopy.Ranges changes) {
        SnapshotCopy.copy(
                snapshot.source(), target.discard(changes, snapshot.source()), target, _ -> {});
    }

    /** A mebibyte that compresses well. */
    private static final class Text implements RewriteContent {
        @Override
        public RewriteSource source() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void check() {}

        @Override
        public ExtentBytes space(VolumeRow volume, Optional<SnapshotSource> previous) {
            ExtentBytes bytes = new ExtentBytes(volume);
            bytes.add(0, MIB);
            return bytes;
        }

        @Override
        public Optional<ExtentBytes> exactSpace(
                VolumeRow volume, Optional<SnapshotSource> previous) {
            return Optional.empty();
        }

        @Override
        public long write(RewriteTarget target, Optional<SnapshotSource> previous, Start start) {
            target.write(0, "text".repeat(MIB / 4).getBytes(StandardCharsets.US_ASCII), 0, MIB);
            return MIB;
        }
    }

    @Test
    void whatCompressionSavesStaysReservedForTheUndo() {
        attempt.end(RewriteRow.End.UNDONE);
        cluster.label("db", Map.of(VolumeCompression.LABEL, "zstd"));
        try (RewriteAttempt next = start(2);
                RewriteTarget compressed = new RewriteTarget(new VolumeExports(cluster), next)) {
            cluster.on(Command.UpdateRewrite.class)
                    .answer(_ -> new Answer.Done()); // without a snapshot
            new RewriteSpace(cluster, next, compressed, RewriteProgress.Undo.SNAPSHOT, SIZE)
                    .reserve(new Text(), Optional.empty());

            new Text().write(compressed, Optional.empty(), RewriteContent.Start.UNCHANGED);

            byte[] block = "text".repeat(Blocks.SIZE / 4).getBytes(StandardCharsets.US_ASCII);
            long saved = MIB - (long) StoredSize.of(block) * (MIB / Blocks.SIZE);
            assertTrue(saved > 0);
            assertEquals(saved, next.reserved().minus(next.written()).total());
        }
    }

    @Test
    void theWaitForAReservationEndsWhenTheServerReportsIt() {
        attempt.begin(
                RewriteProgress.Undo.NONE,
                new Text().space(view.volume(), Optional.empty()),
                new ExtentBytes(view.volume()));
        MirrorId mirror = view.extents().getFirst().mirrors().getFirst();
        AtomicInteger polls = new AtomicInteger();
        cluster.on(Query.ListServers.class)
                .before(_ -> {
                    // The first reports have the size of an earlier reservation.
                    long size = polls.incrementAndGet() < 3 ? 1 : MIB;
                    var kept = new MirrorReservation(MemoryCluster.deviceId(1), mirror, size, size);
                    ServerLoad load =
                            ServerLoad.NONE.withDemand(
                                    new SpaceDemand(
                                            List.of(), List.of(), List.of(), List.of(kept)));
                    cluster.ask(
                            new Query.Heartbeat(
                                    new ServerId("server"),
                                    1,
                                    MemoryCluster.spaceReport("", 1, 0, SIZE).withLoad(load)));
                });

        attempt.awaitReservation();

        assertEquals(3, polls.get());
    }

    @Test
    void aBlockThatOnlyTheFirstListingHasIsWrittenAgain() {
        AtomicInteger listings = new AtomicInteger();
        resumeRevert(use -> {
            if (listings.incrementAndGet() == 1) {
                use.accept(block(DATA_AT, true));
            }
        });
        assertEquals(List.of(block(DATA_AT, false), block(DATA_AT, true)), changed);
    }

    @Test
    void aBlockThatAnEarlierAttemptZeroedIsListedInOrder() {
        zeroed = true;
        Changed last = block(SIZE - Blocks.SIZE, true);
        List<Changed> listed = new ArrayList<>();
        target.discard(List.of(block(0, true), last)::forEach, snapshot.source()).each(listed::add);
        assertEquals(List.of(block(0, true), block(DATA_AT, true), last), listed);
    }

    @Test
    void zerosAreListedWhereTheSnapshotsBlockMapIsDamaged() {
        zeroed = true;
        List<Changed> listed = new ArrayList<>();
        try (SparseExport damaged = new SparseExport(DamagedFirstMap::new)) {
            target.discard(_ -> {}, damaged.source()).each(listed::add);
        }
        assertEquals(0, listed.getFirst().offset());
        assertEquals(block(DATA_AT, true), listed.getLast());
    }

    private static final class DamagedFirstMap extends DelegatingVolume {

        DamagedFirstMap(AttachedVolume content) {
            super(content);
        }

        @Override
        public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
            if (offset == 0) {
                reply.failed(ErrorCode.IO, "a map page is damaged");
            } else {
                super.allocation(offset, length, reply);
            }
        }
    }

    @Test
    void anUnchangedBlockIsNotWrittenAndAChangedOneOnce() {
        resumeRevert(_ -> {});
        resumeRevert(use -> use.accept(block(DATA_AT, true)));
        assertEquals(List.of(block(DATA_AT, false), block(DATA_AT, true)), changed);
    }

    @Test
    void aPartialBlockIsNotDiscarded() {
        target.discard(
                use -> use.accept(new Changed(0, Blocks.SIZE + 512, true)), snapshot.source());
        assertEquals(List.of(block(0, false)), changed);
    }

    /** The tables show this many losses from the first flush on. */
    private void completeAnExtent(long losses) {
        ExtentRow extent = view.extents().getFirst().withHistory(List.of(), losses);
        VolumeView later =
                new VolumeView(
                        view.volume(),
                        List.of(extent),
                        Map.of(),
                        Map.of(),
                        List.of(),
                        List.of(),
                        false);
        target.useCheckpoints(() -> flushes.get() == 0 ? view : later);
        for (long at = 0; at < 16 * MIB; at += MIB) {
            target.write(at, new byte[MIB], 0, MIB);
        }
        target.completeBelow(view.volume().extentBytes());
    }

    private void loseReply(Reply<Done> reply) {
        disconnect.run();
        reply.done(Done.DONE);
    }

    @Test
    void aCheckpointsFlushIsResentAfterAConnectionFailure() {
        firstFlush = this::loseReply;
        completeAnExtent(0);
        assertEquals(2, flushes.get());
    }

    @Test
    void aResentFlushDoesNotHideLostWrites() {
        firstFlush = this::loseReply;
        assertFails(ErrorCode.IO, "writes were lost", () -> completeAnExtent(1));
    }

    @Test
    void aFlushThatReportsLostWritesIsNotResent() {
        firstFlush = reply -> reply.failed(ErrorCode.IO, "writes were lost");
        assertEquals(
                ErrorCode.IO,
                assertThrows(StorageException.class, () -> completeAnExtent(0)).code());
    }
}
