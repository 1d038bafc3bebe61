package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.read.MapPrefetch;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.PlainPages;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.SpaceAdmission;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites in volume order the pages that a client's long read has found scattered over the log. It
 * moves the current versions, so blocks that snapshots share stay shared. A page that cannot be
 * rewritten now is forgotten until a client reads it again. Runs on the device thread.
 */
public final class Defragmenter {

    /** The work in each second on a device that clients use. */
    static final long BUSY_BYTES = 2 << 20;

    /** The work in each second on an idle device. */
    static final long IDLE_BYTES = 128 << 20;

    private static final int IDLE_SECONDS = 10;

    /** On a fuller device, cleaning the old copies would cost more than the rewrite itself. */
    private static final double MAX_FILL = 0.85;

    /** The work that loading a map page counts as. */
    private static final int EXAMINE_BYTES = 8 << 10;

    private final Device device;
    private final LogTail tail;
    private final SpacePolicy space;
    private final SpaceAdmission admission;
    private final Appender appender;
    private final IoTaskRunner ioTasks;

    /** The mirrors with scattered pages, which take turns, and the page at which each continues. */
    private final LinkedHashMap<MirrorState, Integer> turns = new LinkedHashMap<>();

    private @Nullable PageRewrite task;
    private boolean awaitsMap;
    private boolean mapRead;
    private boolean stopped;
    private int idleSeconds;
    private long requestedBytes;
    private long allowedBytes;
    private final AtomicLong rewrittenBytes = new AtomicLong();

    public Defragmenter(
            Device device,
            LogTail tail,
            SpacePolicy space,
            SpaceAdmission admission,
            Appender appender,
            IoTaskRunner ioTasks) {
        this.device = device;
        this.tail = tail;
        this.space = space;
        this.admission = admission;
        this.appender = appender;
        this.ioTasks = ioTasks;
    }

    /** Returns the block data that has been rewritten. Thread-safe. */
    public long rewrittenBytes() {
        return rewrittenBytes.get();
    }

    /** Starts no more work, because the device is closing. */
    public void stop() {
        stopped = true;
    }

    /** Counts data that requests have read or written. */
    public void requested(long bytes) {
        requestedBytes += bytes;
        if (requestedBytes > LogShrinker.BUSY_BYTES) {
            idleSeconds = 0;
            allowedBytes = Math.min(allowedBytes, BUSY_BYTES);
        }
    }

    /** Called once a second. */
    public void tick() {
        idleSeconds = Math.min(IDLE_SECONDS, idleSeconds + 1);
        requestedBytes = 0;
        allowedBytes =
                Math.min(0, allowedBytes) + (idleSeconds == IDLE_SECONDS ? IDLE_BYTES : BUSY_BYTES);
        turns.keySet().removeIf(mirror -> !hasWork(mirror));
        device.mirrors.values().stream()
                .filter(this::hasWork)
                .forEach(mirror -> turns.putIfAbsent(mirror, 0));
    }

    private boolean hasWork(MirrorState mirror) {
        return !mirror.scattered.isEmpty() && mirror.equals(device.mirrors.get(mirror.row.id()));
    }

    /** Returns whether a read of blocks keeps their segments from being freed. */
    public boolean pinsSegments() {
        return task != null && !task.ended();
    }

    /** Returns whether {@link #step} has work now. */
    public boolean busy() {
        return task != null
                ? task.ended()
                : !turns.isEmpty() && !awaitsMap && !stopped && allowedBytes > 0 && hasSpace();
    }

    private boolean hasSpace() {
        return admission.fill() < MAX_FILL && !space.isVeryShort() && !device.cache.full();
    }

    /** Appends the page that has been read, and starts on the next. Returns the bytes appended. */
    public long step() throws IOException {
        long appended = task != null && task.ended() ? finish(task) : 0;
        if (task == null && busy()) {
            examine(turns.firstEntry().getKey(), turns.firstEntry().getValue());
        }
        return appended;
    }

    private void examine(MirrorState mirror, int from) throws IOException {
        if (!hasWork(mirror)) {
            turns.remove(mirror);
            return;
        }
        int page = mirror.scattered.nextSetBit(from < mirror.scattered.length() ? from : 0);
        if (!mapRead) {
            mapRead = true;
            awaitsMap = true;
            MapPrefetch.start(
                    device, ioTasks, mirror.map.uncachedRanges(page), () -> awaitsMap = false);
            return;
        }
        mapRead = false;
        turns.putLast(mirror, page + 1);
        mirror.scattered.clear(page);
        allowedBytes -= EXAMINE_BYTES;
        PageRewrite rewrite = PageRewrite.moving(device, mirror, page, uncompressed(mirror, page));
        if (rewrite.isScattered()) { // it may have been rewritten or compressed since the read
            allowedBytes -= rewrite.plainBytes();
            task = rewrite;
            tail.flush();
            rewrite.start(ioTasks);
        }
    }

    private static List<PlainPages.Version> uncompressed(MirrorState mirror, int number) {
        MapPage page = mirror.map.page(number);
        List<PlainPages.Version> found = new ArrayList<>();
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            if (page.at(i) != 0 && page.entry(i).storedBytes() == Blocks.SIZE) {
                found.add(new PlainPages.Version(page.entry(i), page.at(i)));
            }
        }
        return found;
    }

    private long finish(PageRewrite ended) throws IOException {
        task = null;
        if (ended.error().isPresent()
                || !hasSpace()
                || !space.fits(RecordType.COPY, ended.maxLogBytes())) {
            return 0;
        }
        long bytes = ended.append(tail, appender);
        rewrittenBytes.addAndGet(bytes);
        return bytes;
    }
}
