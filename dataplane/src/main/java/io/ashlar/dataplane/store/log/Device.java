package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.DeviceFiles;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An open device: its files and what is in memory of them. Owned by one thread; what {@link
 * FastPathReads} sees of it from others, and why it may, is said there.
 */
final class Device implements AutoCloseable {

    final Superblock superblock;
    final DeviceFiles files;
    final DeviceFile log;

    /** What can be read of the log. */
    final ByteSource readable;

    /** What the page cache has of it; null where this system cannot tell. */
    final @Nullable CachedBytes cached;

    final DeviceFile mark;
    final TwinFile table;
    final TwinFile root;
    final MapPageCache cache;

    /** Of the maps of all mirrors. */
    final MapSeqLock stamp = new MapSeqLock();

    final PendingByMirror pendingByMirror = new PendingByMirror();
    final Segments segments;
    final TreeMap<MirrorId, MirrorState> mirrors = new TreeMap<>();

    /** Maps of dropped mirrors, whose blocks are yet to be given up. */
    final ArrayDeque<BlockMap> dropped = new ArrayDeque<>();

    /** Where old versions are yet to be looked at that snapshots may need no more. */
    final LinkedHashSet<SnapshotVersions> needingPrune = new LinkedHashSet<>();

    /** Of table and root: {@link DeviceTable#SNAPSHOTS} once the log may hold records of them. */
    int version = DeviceTable.VERSION;

    final PageCacheIdentity cacheIdentity;

    Device(
            Superblock superblock,
            DeviceFiles files,
            DeviceFile log,
            DeviceFile mark,
            TwinFile table,
            TwinFile root,
            PageCacheIdentity cacheIdentity,
            int mapPages) {
        this.superblock = superblock;
        this.files = files;
        this.log = log;
        this.readable = log.legible();
        this.cached = log.cached(superblock.capacity()).orElse(null);
        this.mark = mark;
        this.table = table;
        this.root = root;
        this.cache = new MapPageCache(mapPages);
        this.segments = new Segments(superblock);
        this.cacheIdentity = cacheIdentity;
    }

    /** The table as it is to be now. */
    DeviceTable table(boolean clean, boolean syncFailed, long end) {
        List<MirrorRow> rows = new ArrayList<>();
        mirrors.values().forEach(mirror -> rows.add(mirror.row));
        return new DeviceTable(cacheIdentity, clean, syncFailed, end, rows);
    }

    @Override
    public void close() throws IOException {
        log.close();
        mark.close();
        table.close();
        root.close();
        cache.close();
        files.close();
    }
}
