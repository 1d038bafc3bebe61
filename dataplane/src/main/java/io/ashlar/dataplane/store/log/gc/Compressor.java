package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.CompressionSample;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.read.MapPrefetch;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.PlainPages;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.Durability;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.SpaceAdmission;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites the plain blocks of the volumes that ask for compression. It takes one map page at a
 * time, so the blocks also end up in volume order. The plain copies become garbage for the {@link
 * Cleaner}. Blocks that do not compress are rewritten as well, with a mark, so that they are tried
 * only once. Runs on the device thread.
 */
public final class Compressor {
    private static final Logger LOG = LoggerFactory.getLogger(Compressor.class);

    /** The work that examining a page counts as. */
    private static final int EXAMINE_BYTES = 8 << 10;

    private static final int EXAMINED_PER_STEP = 16;
    private static final int RETRY_SECONDS = 60;

    private final Device device;
    private final LogTail tail;
    private final SpacePolicy space;
    private final SpaceAdmission admission;
    private final Appender appender;
    private final Durability durability;
    private final IoTaskRunner ioTasks;
    private final CompressionPace pace = new CompressionPace();

    /** The mirrors that the current pass has yet to finish. */
    private final LinkedHashSet<MirrorState> pass = new LinkedHashSet<>();

    private volatile Predicate<VolumeId> wanted = _ -> false;
    private volatile boolean catchingUp;
    private @Nullable PageRewrite task;
    private int nextPage;
    private boolean awaitsMaps;
    private boolean mapsRead;
    private boolean gained;
    private boolean awaitsSpace;
    private int pausedSeconds;
    private boolean stopped;

    public Compressor(
            Device device,
            LogTail tail,
            SpacePolicy space,
            SpaceAdmission admission,
            Appender appender,
            Durability durability,
            IoTaskRunner ioTasks) {
        this.device = device;
        this.tail = tail;
        this.space = space;
        this.admission = admission;
        this.appender = appender;
        this.durability = durability;
        this.ioTasks = ioTasks;
    }

    /** Sets the test for the volumes to compress, which must not block. Thread-safe. */
    public void select(Predicate<VolumeId> volumes) {
        wanted = volumes;
    }

    /**
     * Returns whether the used space is about to shrink, because much plain data is being
     * compressed. Thread-safe.
     */
    public boolean catchingUp() {
        return catchingUp;
    }

    /** Starts no more work, because the device is closing. */
    public void stop() {
        stopped = true;
    }

    /** Returns whether the mirror's volume asks for compression. */
    public boolean isWanted(MirrorState mirror) {
        return mirror.row.label().key().isEmpty() && wanted.test(mirror.row.label().volume());
    }

    /** Called once a second. */
    public void tick() {
        catchingUp = !pass.isEmpty() && pace.catchesUp() && gained;
        gained = false;
        pace.tick();
        pausedSeconds = Math.max(0, pausedSeconds - 1);
        beginPass();
    }

    private void beginPass() {
        if (pass.isEmpty()) {
            device.mirrors.values().stream()
                    .filter(mirror -> mirror.plain.next(0) >= 0 && isWanted(mirror))
                    .forEach(pass::add);
            if (pass.isEmpty()) {
                pace.finished();
            }
        }
    }

    /** Called after a request has appended a record with this much block data. */
    public void appended(MirrorState mirror, LogRecord record, int bytes) {
        boolean copy = record.type() == RecordType.COPY;
        pace.written(bytes);
        // The start of a resync asks too, so that the answer is there when its data arrives.
        if (isWanted(mirror) && bytes > 0) {
            pace.arrived(bytes, copy, admission.fill());
            if (pace.throttles()) {
                beginPass();
            }
            if (copy && !pass.isEmpty()) {
                int page = (int) record.first();
                nextPage = pass.getFirst().equals(mirror) ? Math.min(nextPage, page) : page;
                pass.addFirst(mirror);
            }
        }
    }

    /** Returns whether new data for this mirror must wait until compression has advanced. */
    public boolean throttles(MirrorState mirror) {
        return pace.throttles() && (task != null || awaitsMaps || busy()) && isWanted(mirror);
    }

    /** Returns whether a read of blocks keeps their segments from being freed. */
    public boolean pinsSegments() {
        return task != null && !task.ended();
    }

    /** Returns whether a compressed page waits for the cleaner or a checkpoint. */
    public boolean awaitsSpace() {
        return awaitsSpace;
    }

    /** Returns whether {@link #step} has work now. */
    public boolean busy() {
        return task != null
                ? task.ended() && !durability.raisesVersion()
                : !pass.isEmpty()
                        && !stopped
                        && !awaitsMaps
                        && pausedSeconds == 0
                        && pace.mayWork(admission.fill());
    }

    /**
     * Appends the page that has been compressed, and starts on the next. Returns the bytes
     * appended.
     *
     * @param mayGain whether the cleaner or a checkpoint can still free space
     */
    public long step(BooleanSupplier mayGain) throws IOException {
        long appended = task != null && busy() ? finish(task, mayGain) : 0;
        for (int i = 0; i < EXAMINED_PER_STEP && task == null && busy(); i++) {
            examineNext();
        }
        if (pace.throttles()) {
            beginPass(); // a pass that followed a copy has skipped the earlier pages
        }
        if (task == null && !awaitsMaps && !busy()) {
            pace.cancelBacklog();
        }
        return appended;
    }

    private void examineNext() throws IOException {
        MirrorState mirror = pass.getFirst();
        int page =
                mirror.equals(device.mirrors.get(mirror.row.id())) && isWanted(mirror)
                        ? mirror.plain.next(nextPage)
                        : -1;
        if (page < 0) {
            pass.removeFirst();
            nextPage = 0;
            return;
        }
        nextPage = page;
        if (!mapsRead) {
            mapsRead = true;
            awaitsMaps = true;
            MapPrefetch.start(
                    device,
                    ioTasks,
                    mirror.versions.uncachedRanges(page),
                    () -> awaitsMaps = false);
            return;
        }
        mapsRead = false;
        nextPage++;
        pace.worked(EXAMINE_BYTES);
        List<PlainPages.Version> versions = mirror.plain.take(page);
        if (versions.size() >= CompressionSample.MIN_PAGE_BLOCKS) {
            tail.flush();
            task = PageRewrite.compressing(device, mirror, page, versions);
            task.start(ioTasks);
        }
    }

    private long finish(PageRewrite ended, BooleanSupplier mayGain) throws IOException {
        if (ended.error().isEmpty() && device.version < DeviceTable.COMPRESSION) {
            durability.raiseVersion(DeviceTable.COMPRESSION);
            return 0;
        }
        boolean fits = !device.cache.full() && space.fits(RecordType.COPY, ended.maxLogBytes());
        awaitsSpace = !fits && !stopped && (device.cache.full() || mayGain.getAsBoolean());
        if (awaitsSpace) {
            return 0;
        }
        task = null;
        if (ended.error().isPresent()) {
            LOG.error(
                    "device {}: compression pauses for {} s: {}",
                    device.superblock.device(),
                    RETRY_SECONDS,
                    ended.error().get());
            pausedSeconds = RETRY_SECONDS;
        } else if (fits && space.admits(RecordType.COPY, 0)) {
            long liveBefore = device.segments.liveBytes();
            long stored = ended.append(tail, appender);
            // Blocks that the cleaner has moved meanwhile are neither stored nor saved.
            long saved = liveBefore - device.segments.liveBytes();
            admission.compressed(ended.mirror(), saved);
            pace.compressed(ended.plainBytes(), saved);
            gained |= saved > 0;
            return stored;
        } else {
            pausedSeconds = 1;
        }
        ended.postpone();
        return 0;
    }
}
