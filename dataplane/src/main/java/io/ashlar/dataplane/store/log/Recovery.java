package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.log.format.BlockCodec;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.format.LogPosition;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.MirrorRow;
import io.ashlar.dataplane.store.log.format.Owner;
import io.ashlar.dataplane.store.log.format.PageCacheIdentity;
import io.ashlar.dataplane.store.log.format.QueuedMark;
import io.ashlar.dataplane.store.log.format.RecordFrame;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.format.SyncedMark;
import io.ashlar.dataplane.store.log.format.TwinFile;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapIndex;
import io.ashlar.dataplane.store.log.state.MapMemory;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.Segments;
import io.ashlar.dataplane.store.log.write.Replay;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import io.ashlar.dataplane.store.log.write.SpaceReservation;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a device: validates its files, and replays the log from the last checkpoint. If writes may
 * have been lost, it marks all mirrors as suspect, so that coordinators do not rely on their
 * unflushed data. Runs on the thread that opens the device.
 */
final class Recovery {

    /**
     * With fewer free segments than this, new records are appended to the last used segment instead
     * of a new one, if that is safe.
     */
    private static final int MIN_FREE_SEGMENTS = 8;

    /** How many records ahead replay prefetches map pages. */
    private static final int PREFETCH_RECORDS = 128;

    private static final Logger LOG = LoggerFactory.getLogger(Recovery.class);

    private final DeviceFiles files;
    private final Device device;

    private Recovery(DeviceFiles files, Device device) {
        this.files = files;
        this.device = device;
    }

    /**
     * A recovered device.
     *
     * @param device the device, with its mirrors in memory
     * @param end the position of the next record
     * @param resumeAt the log offset of the next record, or 0 to start a new segment
     */
    record Opened(Device device, LogPosition end, long resumeAt) {}

    /**
     * The result of replaying a device's log.
     *
     * @param device the device, with its mirrors in memory
     * @param table the device table as it was found on disk
     * @param end the position at which the log ends
     * @param synced the number of the last log record that is known to have been synced
     * @param queued the marker of the last record that was submitted with direct I/O
     * @param scan the scan that read the log
     */
    record Found(
            Device device,
            DeviceTable table,
            LogPosition end,
            long synced,
            QueuedMark queued,
            LogScan scan) {

        /** Returns whether records that had been synced are missing. */
        boolean lostSyncedRecords() {
            return end.number() <= synced;
        }

        /** Returns whether a direct write that the previous process had acknowledged is missing. */
        boolean lostQueuedRecords() {
            return !table.clean() && end.number() <= queued.through();
        }

        /**
         * Returns whether writes may be lost, which makes all mirrors suspect (protocol.md, P5).
         */
        boolean mayLackWrites(PageCacheIdentity now) {
            return table.mayLackWrites(now)
                    || lostSyncedRecords()
                    || lostQueuedRecords()
                    || table.syncFailed();
        }
    }

    /**
     * Opens a device of {@code cluster}.
     *
     * @throws StorageException NOT_FOUND, WRONG_CLUSTER, WRONG_VERSION or CORRUPT, with the device
     *     unchanged
     */
    static Opened open(
            DeviceFiles files, ClusterId cluster, DeviceEnvironment environment, LogOptions options)
            throws IOException {
        Superblock superblock = superblock(files);
        if (!superblock.cluster().equals(cluster)) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "device "
                            + files.place()
                            + " belongs to cluster "
                            + superblock.cluster()
                            + ", not to "
                            + cluster
                            + ": use it in its own cluster, or remove its files and format it");
        }
        Device device =
                device(
                        files,
                        superblock,
                        environment.cacheIdentity(),
                        environment.mapMemory(),
                        options);
        try {
            return new Recovery(files, device).recover();
        } catch (IOException | RuntimeException | Error e) {
            device.cache.close();
            throw e;
        }
    }

    private Opened recover() throws IOException {
        Found found = replay();
        recordOutcome(found);
        restorePreallocation();
        return new Opened(device, found.end.numberedFrom(found.synced + 1), resumeAt(found));
    }

    /**
     * Allocates the space that a copied device lacks. The headroom comes first, because on btrfs
     * every overwrite depends on it.
     */
    private void restorePreallocation() throws IOException {
        if (device.log.keepHeadroom(SpacePolicy.headroomBytes(device.segments))) {
            device.root.preallocate();
            SpaceReservation.fillHoles(device.log, device.segments);
        }
    }

    /**
     * Returns the log offset at which to append, or 0 to start a new segment. Normally a new
     * segment is started, so that discarded records beyond the end of the log can never reappear.
     * But a full device whose process is killed repeatedly would then run out of segments. The last
     * segment is therefore continued if few segments are free, no write was lost, and no remains of
     * records follow the end of the log.
     */
    private long resumeAt(Found found) throws IOException {
        boolean orderly = !found.mayLackWrites(device.cacheIdentity);
        return orderly && shortOfSegments() ? found.scan.resumeOffset() : 0;
    }

    /**
     * Returns whether the log has few free segments, or the file system has no space for the next
     * few segments.
     */
    private boolean shortOfSegments() throws IOException {
        Segments segments = device.segments;
        int used = segments.usedUpTo();
        long next = Math.min(MIN_FREE_SEGMENTS, segments.planned() - used);
        return segments.free() < MIN_FREE_SEGMENTS + segments.count() / 16
                || (next > 0
                        && !device.log.reserve(
                                segments.start(used), next * segments.segmentBytes()));
    }

    /** Replays a device of any cluster in memory, without changing its files. */
    static Found inspect(DeviceFiles files, LogOptions options) throws IOException {
        Superblock superblock = superblock(files);
        Device device =
                device(files, superblock, PageCacheIdentity.UNKNOWN, new MapMemory(), options);
        return new Recovery(files, device).replay();
    }

    private static Device device(
            DeviceFiles files,
            Superblock superblock,
            PageCacheIdentity cacheIdentity,
            MapMemory mapMemory,
            LogOptions options)
            throws IOException {
        return new Device(
                superblock,
                files,
                existing(files, LogFile.NAME),
                existing(files, SyncedMark.NAME),
                TwinFile.open(files, DeviceTable.NAME, DeviceTable.MAGIC, DeviceTable.REFERENCES),
                TwinFile.open(files, MapRoot.NAME, MapRoot.MAGIC, DeviceTable.REFERENCES),
                cacheIdentity,
                mapMemory,
                options.mapPages());
    }

    static Superblock superblock(DeviceFiles files) throws IOException {
        if (!files.exists(Superblock.NAME + "-a") && !files.exists(Superblock.NAME + "-b")) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    files.place()
                            + " is not an Ashlar device: is its disk mounted? If so, format it first");
        }
        try (TwinFile twin =
                TwinFile.open(files, Superblock.NAME, Superblock.MAGIC, Superblock.VERSION)) {
            return Superblock.decode(twin.read());
        }
    }

    private static DeviceFile existing(DeviceFiles files, String name) throws IOException {
        return files.open(name)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.CORRUPT,
                                "device "
                                        + files.place()
                                        + ": file "
                                        + name
                                        + " is missing: restore it, or format a new device and let the"
                                        + " cluster rebuild its mirrors"));
    }

    private Found replay() throws IOException {
        DeviceTable table = DeviceTable.decode(device.table.read());
        device.version = Math.max(device.version, device.table.version());
        SyncedMark mark = SyncedMark.read(device.mark);
        refuseShortLog(mark);
        for (MirrorRow row : table.rows()) {
            device.mirrors.put(row.id(), new MirrorState(row, device));
        }
        MapRoot root = MapRoot.decode(device.root);
        restore(root);
        long known = Math.max(mark.through(), table.clean() ? table.end() - 1 : 0);
        known = Math.max(known, root.position().number() - 1);
        LogScan scan =
                new LogScan(
                        device.superblock,
                        device.log,
                        device.cached,
                        device.segments,
                        root.position(),
                        known);
        PrefetchingReplay replay = new PrefetchingReplay();
        LogPosition end = scan.walk(root.position(), replay);
        replay.applyAll();
        if (device.segments.savedBytes() > 0) {
            BlockCodec.load();
        }
        return new Found(device, table, end, scan.synced(), QueuedMark.read(device.mark), scan);
    }

    private void refuseShortLog(SyncedMark mark) throws IOException {
        if (device.log.size() < mark.logBytes()) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "device "
                            + files.place()
                            + ": log has "
                            + device.log.size()
                            + " bytes but had "
                            + mark.logBytes()
                            + " when it was last synced: it was cut short; restore it, or"
                            + " format a new device and let the cluster rebuild its mirrors");
        }
    }

    private void restore(MapRoot root) {
        device.segments.restore(root);
        for (MapRoot.MirrorImage image : root.mirrors()) {
            MirrorState mirror = device.mirrors.get(new MirrorId(image.id()));
            if (mirror != null && mirror.row.birth() == image.birth()) {
                mirror.restore(image);
            } else {
                // The mirror was dropped. The root still counts its blocks, so they must be
                // reclaimed.
                int listed =
                        image.pages().stream().mapToInt(page -> page.number() + 1).max().orElse(0);
                droppedMap(image, image.index(), listed).restore(image);
                for (List<MapRoot.IndexPart> index : image.versions().layers()) {
                    droppedMap(image, index, 0).restore(index);
                }
            }
        }
    }

    private BlockMap droppedMap(
            MapRoot.MirrorImage image, List<MapRoot.IndexPart> index, int listed) {
        Owner owner = new Owner(image.id(), image.birth());
        int indexed = index.stream().mapToInt(part -> part.number() + 1).max().orElse(0);
        long pages = Math.max(indexed * MapIndex.PAGES, listed);
        BlockMap droppedMap = new BlockMap(owner, 0, pages * Blocks.PER_PAGE, device, block -> 0);
        device.dropped.add(droppedMap);
        return droppedMap;
    }

    /**
     * Replays the log with a delay of 128 records, and meanwhile prefetches the block map pages
     * that those records change. After a power loss no map page is cached, and each record may need
     * a different one. Prefetching lets the disk read many pages in parallel.
     */
    private final class PrefetchingReplay implements LogScan.Visitor {

        private final ArrayDeque<Applicable> next = new ArrayDeque<>();

        private record Applicable(MirrorState mirror, RecordFrame frame, long at) {}

        @Override
        public void visit(RecordFrame frame, long at) {
            LogRecord record = frame.record();
            MirrorState mirror = device.mirrors.get(new MirrorId(record.owner().mirror()));
            // Ignore records of mirrors that were dropped, or whose creation was lost.
            if (mirror != null && mirror.row.owner().equals(record.owner())) {
                for (BlockMap map : mirror.versions.maps()) {
                    map.existing(record.changedPages()).forEach(map::prefetch);
                }
                next.add(new Applicable(mirror, frame, at));
            }
            if (next.size() > PREFETCH_RECORDS) {
                applyNext();
            }
        }

        void applyAll() {
            while (!next.isEmpty()) {
                applyNext();
            }
        }

        private void applyNext() {
            Applicable one = next.remove();
            Replay.apply(one.mirror, one.frame.record(), one.at, one.frame.tagBytes());
            if (one.frame.record().type() == RecordType.ZERO && !device.cache.full()) {
                device.cache.trim(); // it may have loaded pages without changing them
            }
        }
    }

    /**
     * Marks all mirrors as suspect if the device may have lost writes (protocol.md, P5). The
     * suspect flags and the new page cache identity are written in the same update of the device
     * table. If the process crashes before that update, the old identity remains, and the next
     * recovery detects the possible loss again.
     */
    private void recordOutcome(Found found) throws IOException {
        if (found.lostSyncedRecords()) {
            LOG.warn(
                    "device {}: its log ends at record {} but was synced through {},"
                            + " so data was lost: all its mirrors are marked suspect",
                    files.place(),
                    found.end.number(),
                    found.synced);
        } else if (found.lostQueuedRecords()) {
            LOG.warn(
                    "device {}: its log ends at record {} but was written through {},"
                            + " so a direct write was lost: all its mirrors are marked suspect",
                    files.place(),
                    found.end.number(),
                    found.queued.through());
        }
        if (found.mayLackWrites(device.cacheIdentity)) {
            device.mirrors.values().forEach(mirror -> mirror.row = mirror.row.suspect());
        }
        // 1. Sync the replayed records, because new records will declare them durable. 2. Write the
        // table.
        syncLog();
        device.table.replace(device.table(false, false, 0).encode(), device.version);
        if (!found.queued.equals(QueuedMark.NONE)) {
            QueuedMark.NONE.write(device.mark); // its record numbers may be reused
        }
        repair(device.root);
        try (TwinFile twin =
                TwinFile.open(files, Superblock.NAME, Superblock.MAGIC, Superblock.VERSION)) {
            repair(twin);
        }
    }

    /**
     * Syncs the log, and records a failure in the device table. The kernel reports a failed sync
     * only once, so the next open would otherwise not learn of it.
     */
    private void syncLog() throws IOException {
        try {
            device.log.sync();
        } catch (IOException e) {
            try {
                device.table.replace(device.table(false, true, 0).encode(), device.version);
            } catch (IOException notRecorded) {
                e.addSuppressed(notRecorded);
            }
            throw e;
        }
    }

    private void repair(TwinFile twin) throws IOException {
        if (twin.repair()) {
            LOG.warn(
                    "device {}: one copy of the file '{}' was damaged or out of date,"
                            + " and was repaired",
                    files.place(),
                    twin);
        }
    }
}
