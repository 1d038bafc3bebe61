package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.Reason;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.log.format.BlockCodec;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.BlockTag;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.read.BlockRead;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.PlainPages;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.LogTail;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Reads plain versions of one page on another thread, and may compress them there. The device
 * thread then appends them.
 */
final class PageRewrite implements IoTask {

    private final Device device;
    private final MirrorState mirror;
    private final int page;
    private final List<PlainPages.Version> versions;
    private final BlockRead read;
    private final boolean compresses;

    /** The stored form of each version; empty for a damaged one, which is left to the scrub. */
    private final List<byte[]> encoded = new ArrayList<>();

    private Optional<String> error = Optional.empty();
    private boolean ended;

    static PageRewrite compressing(
            Device device, MirrorState mirror, int page, List<PlainPages.Version> versions) {
        return new PageRewrite(device, mirror, page, versions, /* compresses= */ true);
    }

    static PageRewrite moving(
            Device device, MirrorState mirror, int page, List<PlainPages.Version> versions) {
        return new PageRewrite(device, mirror, page, versions, /* compresses= */ false);
    }

    private PageRewrite(
            Device device,
            MirrorState mirror,
            int page,
            List<PlainPages.Version> versions,
            boolean compresses) {
        this.compresses = compresses;
        this.device = device;
        this.mirror = mirror;
        this.page = page;
        this.versions = versions;
        this.read = new BlockRead(device.readable, versions.size());
        for (int i = 0; i < versions.size(); i++) {
            read.add(i, versions.get(i).entry(), versions.get(i).at());
        }
    }

    boolean isScattered() {
        return read.isScattered();
    }

    /** Starts the read. The versions must have been flushed to the file. */
    void start(IoTaskRunner ioTasks) {
        device.segments.pin(read.locations());
        ioTasks.background(this);
    }

    @Override
    public void run() {
        try {
            if (compresses) {
                BlockCodec.load();
            }
            if (device.cached == null) {
                read.run();
            } else {
                read.runConcurrently(device.cached);
            }
        } catch (IOException e) {
            error = Optional.of(Reason.of(e));
            return;
        }
        for (int i = 0; i < versions.size(); i++) {
            encoded.add(read.isBad(i) ? LogRecord.NO_BODY : storedForm(i));
        }
    }

    private byte[] storedForm(int i) {
        int from = i << Blocks.SHIFT;
        return compresses
                ? BlockCodec.encode(read.bytes(), from, read.checksums()[i])
                : Arrays.copyOfRange(read.bytes(), from, from + Blocks.SIZE);
    }

    @Override
    public void done() {
        device.segments.unpin(read.locations());
        ended = true;
    }

    @Override
    public void failed(StoreAnswer.Failed answer) {
        error = Optional.of(answer.message());
        done();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    MirrorId mirror() {
        return mirror.row.id();
    }

    boolean ended() {
        return ended;
    }

    /** Returns why the task has failed. It must have ended. */
    Optional<String> error() {
        return error;
    }

    long plainBytes() {
        return (long) versions.size() << Blocks.SHIFT;
    }

    /** Returns an upper bound for the records, and for the map pages that they change. */
    long maxLogBytes() {
        long bytes = (2L + Math.min(versions.size(), mirror.versions.maps().size())) * Blocks.SIZE;
        for (byte[] stored : encoded) {
            bytes += stored.length + BlockEntry.BYTES + BlockTag.BYTES;
        }
        return bytes;
    }

    /** Leaves the page to a later pass. */
    void postpone() {
        mirror.plain.add(page, page + 1);
    }

    /** Appends the versions that have not changed meanwhile, and returns their length. */
    long append(LogTail tail, Appender appender) throws IOException {
        if (!mirror.equals(device.mirrors.get(mirror.row.id()))) {
            return 0;
        }
        Relocation relocation =
                new Relocation(tail, appender, mirror, page, versions.size(), /* current= */ false);
        int changed = 0;
        int added = 0;
        for (int i = 0; i < versions.size(); i++) {
            BlockEntry plain = versions.get(i).entry();
            byte[] stored = encoded.get(i);
            MapPage now =
                    mirror.versions.pagePointingTo(
                            (long) page * Blocks.PER_PAGE + plain.index(), versions.get(i).at());
            if (now == null || !now.entry(plain.index()).equals(plain)) {
                changed++;
            } else if (stored.length > 0) {
                relocation.add(
                        new BlockEntry(
                                plain.index(),
                                plain.kind(),
                                plain.checksum(),
                                plain.seq(),
                                compresses ? stored.length : plain.encodedBytes()),
                        stored);
                added++;
            }
        }
        // The cleaner may have moved plain versions, and with snapshots a page may have more of
        // them.
        if (changed > 0
                || (added > 0
                        && versions.size() == Blocks.PER_PAGE
                        && mirror.versions.maps().size() > 1)) {
            postpone();
        }
        return relocation.finish();
    }
}
