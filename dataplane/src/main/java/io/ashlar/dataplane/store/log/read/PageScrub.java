package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapIndex;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.StoredPage;
import io.ashlar.dataplane.store.log.task.IoTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Scrubs one page (256 blocks) of a mirror, including the old block versions that snapshots need.
 * It verifies the blocks, the pages of the block map that describe them, and the parts of the map's
 * index that locate those pages in the log. It reads from the disk and bypasses the page cache.
 *
 * <ul>
 *   <li>A block with a damaged version is reported in the reply, with the seq of its current
 *       version if that is damaged.
 *   <li>A damaged map page or index part is rewritten from memory by the next checkpoint.
 * </ul>
 *
 * <p>The task is created and completed on the device thread. The caller must first write all
 * buffered log records to the file.
 */
final class PageScrub implements IoTask {

    private static final Logger LOG = LoggerFactory.getLogger(PageScrub.class);

    private final Device device;
    private final MirrorState mirror;
    private final int page;
    private final KnownDamage known;
    private final Consumer<StoreAnswer> reply;
    private final ByteSource disk;

    /**
     * One element per block map: first the map of current versions, then the layers of old
     * versions.
     */
    private final List<Stored> stored;

    /** The blocks, stored map page and index part to verify for one map. */
    private final class Stored {

        private final BlockMap map;
        private final BlockRead read = new BlockRead(disk, Blocks.PER_PAGE);
        private final @Nullable StoredPage whole;
        private final MapRoot.@Nullable IndexPart part;
        private final long[] offsets;
        private boolean pageIntact = true;
        private boolean partIntact = true;

        Stored(BlockMap map, List<List<MapPage>> needed) {
            this.map = map;
            MapPage now = map.page(page);
            for (int i = 0; i < Blocks.PER_PAGE; i++) {
                if (map.layer() == 0 || (!needed.isEmpty() && needed.get(i).contains(now))) {
                    read.add(i, now, i);
                }
            }
            this.whole = map.index().get(page);
            // An index part is verified together with its first page.
            this.part = page % MapIndex.PAGES == 0 ? part() : null;
            this.offsets =
                    new long[] {
                        whole == null ? 0 : whole.at(),
                        whole == null ? 0 : whole.changesAt(),
                        part == null ? 0 : part.at()
                    };
            device.segments.pin(read.locations());
            device.segments.pin(offsets);
        }

        private MapRoot.@Nullable IndexPart part() {
            return map.index().part(page / MapIndex.PAGES);
        }

        boolean needsIo() {
            return whole != null || part != null || read.dataBytes() > 0;
        }

        void run() throws IOException {
            read.run();
            read.releaseBytes(); // a page may have hundreds of layers
            pageIntact = whole == null || whole.isIntact(disk);
            partIntact = part == null || MapIndex.isIntact(disk, part);
        }

        void release() {
            device.segments.unpin(read.locations());
            device.segments.unpin(offsets);
        }

        void repair() {
            if (!pageIntact && Objects.equals(whole, map.index().get(page))) {
                warn("page", page);
                map.markForRewrite(page);
            }
            if (!partIntact && Objects.equals(part, part())) {
                warn("index part", page / MapIndex.PAGES);
                map.index().touch(page / MapIndex.PAGES);
            }
        }
    }

    PageScrub(
            Device device,
            MirrorState mirror,
            int page,
            KnownDamage known,
            Consumer<StoreAnswer> reply) {
        this.device = device;
        this.mirror = mirror;
        this.page = page;
        this.known = known;
        this.reply = reply;
        this.disk = device.log.onDisk().legible();
        List<List<MapPage>> needed = neededVersions(mirror, page);
        this.stored = mirror.versions.maps().stream().map(map -> new Stored(map, needed)).toList();
    }

    /**
     * Returns, for each block, the map pages with its old versions that snapshots need; empty if
     * the page has no old versions. Others only wait to be freed, and no repair would replace them.
     */
    private static List<List<MapPage>> neededVersions(MirrorState mirror, int page) {
        List<MapPage> old = mirror.versions.old(page);
        return IntStream.range(0, old.isEmpty() ? 0 : Blocks.PER_PAGE)
                .mapToObj(index -> mirror.versions.needed(old, page, index))
                .toList();
    }

    /** Returns whether there is anything to read. */
    boolean needsIo() {
        return stored.stream().anyMatch(Stored::needsIo);
    }

    @Override
    public void run() throws IOException {
        for (Stored one : stored) {
            one.run();
        }
    }

    @Override
    public void done() {
        stored.forEach(Stored::release);
        stored.forEach(Stored::repair);
        long bytes = stored.stream().mapToLong(one -> one.read.dataBytes()).sum();
        SortedMap<Long, Long> bad = new TreeMap<>();
        Map<Integer, Set<Long>> versions = new TreeMap<>();
        for (Stored one : stored) {
            for (int i : one.read.bad()) {
                bad.putIfAbsent((long) page * Blocks.PER_PAGE + i, one.read.seq(i));
                versions.computeIfAbsent(i, _ -> new HashSet<>()).add(one.read.seq(i));
            }
        }
        try {
            known.scrubbed(mirror, page, versions);
        } catch (UncheckedIOException e) {
            LOG.warn(
                    "device {}: cannot read the block map of a bad block",
                    device.superblock.device(),
                    e);
        }
        reply.accept(
                bad.isEmpty()
                        ? new StoreAnswer.Verified(bytes)
                        : new StoreAnswer.Corrupt(
                                bad.keySet().stream().mapToLong(Long::longValue).toArray(),
                                bad.values().stream().mapToLong(Long::longValue).toArray()));
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public void failed(StoreAnswer.Failed answer) {
        stored.forEach(Stored::release);
        reply.accept(answer);
    }

    private void warn(String what, int number) {
        LOG.warn(
                "device {}: {} {} of the block map of mirror {} is damaged on"
                        + " disk and will be rewritten",
                device.superblock.device(),
                what,
                number,
                mirror.row.id());
    }
}
