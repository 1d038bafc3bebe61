package io.ashlar.dataplane.store.log.state;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.MirrorRow;
import io.ashlar.dataplane.store.log.format.PageCacheIdentity;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.format.TwinFile;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The files and in-memory state of an open device. The device thread owns this object. {@code
 * FastPathReads} explains which parts other threads read, and why that is safe.
 */
public final class Device implements AutoCloseable {

    public final Superblock superblock;
    public final DeviceFiles files;
    public final DeviceFile log;

    /** The log, with read errors turned into short reads. */
    public final ByteSource readable;

    /** Non-blocking reads of the log, or null if the system does not support them. */
    public final @Nullable CachedBytes cached;

    public final DiskLatency readLatency = new DiskLatency();
    public final DiskLatency syncLatency = new DiskLatency();

    public final DeviceFile mark;
    public final TwinFile table;
    public final TwinFile root;
    public final MapPageCache cache;

    /** Guards the block maps of all mirrors. */
    public final MapSeqLock stamp = new MapSeqLock();

    public final PendingByMirror pendingByMirror = new PendingByMirror();
    public final DamageListener damage = new DamageListener();
    public final Recount recount = new Recount(this);
    public final Segments segments;
    public final TreeMap<MirrorId, MirrorState> mirrors = new TreeMap<>();

    /** The maps of dropped mirrors whose blocks have yet to be reclaimed. */
    public final ArrayDeque<BlockMap> dropped = new ArrayDeque<>();

    /** The mirrors that may hold old versions which no snapshot needs. */
    public final LinkedHashSet<SnapshotVersions> needingPrune = new LinkedHashSet<>();

    /** The journals with pages to merge into the other layers of their mirrors. */
    public final LinkedHashSet<SnapshotJournal> needingMerge = new LinkedHashSet<>();

    /** For each map, the index parts with pages that a zero run may be able to replace. */
    public final SequencedMap<BlockMap, BitSet> coalescible = new LinkedHashMap<>();

    /**
     * The format version of the table and root. It rises before the first record that needs it is
     * appended.
     */
    public int version = DeviceTable.VERSION;

    public final PageCacheIdentity cacheIdentity;

    public Device(
            Superblock superblock,
            DeviceFiles files,
            DeviceFile log,
            DeviceFile mark,
            TwinFile table,
            TwinFile root,
            PageCacheIdentity cacheIdentity,
            MapMemory mapMemory,
            int mapPages) {
        this.superblock = superblock;
        this.files = files;
        this.log = log;
        this.readable = readLatency.measuring(log.legible());
        this.cached = log.cached(superblock.capacity()).orElse(null);
        this.mark = mark;
        this.table = table;
        this.root = root;
        this.segments = new Segments(superblock);
        this.cacheIdentity = cacheIdentity;
        this.cache = new MapPageCache(mapMemory, mapPages); // last, because it must be closed
    }

    /** Returns whether the maps exceed the device's share of the cache, and locations can help. */
    public boolean needsLocations() {
        return cache.locations().isEnabled() && segments.mapPages() > cache.share();
    }

    /** Returns the number of map pages of current versions. */
    public long mapPagesOfMirrors() {
        return mirrors.values().stream().mapToLong(mirror -> mirror.map.used()).sum();
    }

    /** Builds the device table from the current state. */
    public DeviceTable table(boolean clean, boolean syncFailed, long end) {
        List<MirrorRow> rows = new ArrayList<>();
        mirrors.values().forEach(mirror -> rows.add(mirror.row));
        return new DeviceTable(cacheIdentity, clean, syncFailed, end, rows);
    }

    @Override
    public void close() throws IOException {
        cache.close();
        log.close();
        mark.close();
        table.close();
        root.close();
        files.close();
    }
}
