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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An open device: its files and what is in memory of them. Owned by one thread; what {@code
 * FastPathReads} sees of it from others, and why it may, is said there.
 */
public final class Device implements AutoCloseable {

    public final Superblock superblock;
    public final DeviceFiles files;
    public final DeviceFile log;

    /** What can be read of the log. */
    public final ByteSource readable;

    /** What the page cache has of it; null where this system cannot tell. */
    public final @Nullable CachedBytes cached;

    public final DeviceFile mark;
    public final TwinFile table;
    public final TwinFile root;
    public final MapPageCache cache;

    /** Of the maps of all mirrors. */
    public final MapSeqLock stamp = new MapSeqLock();

    public final PendingByMirror pendingByMirror = new PendingByMirror();
    public final Segments segments;
    public final TreeMap<MirrorId, MirrorState> mirrors = new TreeMap<>();

    /** Maps of dropped mirrors, whose blocks are yet to be given up. */
    public final ArrayDeque<BlockMap> dropped = new ArrayDeque<>();

    /** Where old versions are yet to be looked at that snapshots may need no more. */
    public final LinkedHashSet<SnapshotVersions> needingPrune = new LinkedHashSet<>();

    /** Of table and root: {@code DeviceTable.SNAPSHOTS} once the log may hold records of them. */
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
    public DeviceTable table(boolean clean, boolean syncFailed, long end) {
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
