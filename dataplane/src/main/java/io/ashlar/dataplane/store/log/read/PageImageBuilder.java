package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a {@link PageImage}, the copy of one page of a mirror that a resync sends. It looks up the
 * block versions on the device thread. It adds the requested blocks in order, each with its current
 * version and the old versions that snapshots need. It stops early if the image would hold more
 * than 256 blocks' worth of data, but always adds at least one block.
 *
 * <p>An unreadable old version does not fail the request. It is marked as lost in the image,
 * because the block's current version is still worth copying.
 */
final class PageImageBuilder {

    private static final int NOT_READ = -1;

    private final int page;
    private final List<Version> versions = new ArrayList<>(Blocks.PER_PAGE);
    private int reads;

    /**
     * One version of a block, as found in a map page.
     *
     * @param old whether this is an old version, which only snapshots need
     * @param read the version's index in the {@link BlockRead}, or {@link #NOT_READ}
     */
    private record Version(int index, MapPage from, byte kind, long seq, boolean old, int read) {}

    PageImageBuilder(MirrorState mirror, int page, long[] mask) {
        this.page = page;
        MapPage now = mirror.map.page(page);
        List<MapPage> old = mirror.versions.old(page);
        for (int index : BlockSet.indexes(mask)) {
            List<MapPage> all = new ArrayList<>();
            if (!old.isEmpty()) {
                all.addAll(mirror.versions.needed(old, page, index));
            }
            all.add(now);
            if (!add(index, all)) {
                return;
            }
        }
    }

    private boolean add(int index, List<MapPage> all) {
        List<Version> more = new ArrayList<>(all.size());
        int next = reads;
        for (int i = 0; i < all.size(); i++) {
            MapPage from = all.get(i);
            boolean old = i < all.size() - 1;
            byte kind = kindOf(from, index);
            boolean isRead = kind == PageImage.DATA || (kind >= PageImage.LOST && !old);
            more.add(
                    new Version(
                            index, from, kind, from.seq(index), old, isRead ? next++ : NOT_READ));
        }
        if (!versions.isEmpty() && next > Blocks.PER_PAGE) {
            return false;
        }
        versions.addAll(more);
        reads = next;
        return true;
    }

    private static byte kindOf(MapPage from, int index) {
        byte kind = from.kind(index);
        if (kind != BlockEntry.LOST) {
            return kind;
        }
        return from.unsure(index) ? PageImage.UNSURE : PageImage.LOST;
    }

    BlockRead read(ByteSource log) {
        BlockRead read = new BlockRead(log, reads);
        for (Version version : versions) {
            if (version.read != NOT_READ) {
                read.add(version.read, version.from, version.index);
            }
        }
        return read;
    }

    /** Returns the image, or {@code Corrupt} if the current version of a block is damaged. */
    StoreAnswer answer(BlockRead read) {
        List<Version> bad =
                versions.stream()
                        .filter(v -> !v.old && v.read != NOT_READ && read.isBad(v.read))
                        .toList();
        if (!bad.isEmpty()) {
            return new StoreAnswer.Corrupt(
                    bad.stream().mapToLong(v -> (long) page * Blocks.PER_PAGE + v.index).toArray(),
                    bad.stream().mapToLong(Version::seq).toArray());
        }
        byte[] kinds = new byte[versions.size()];
        for (int i = 0; i < kinds.length; i++) {
            Version version = versions.get(i);
            boolean lost = version.read != NOT_READ && read.isBad(version.read);
            kinds[i] = lost ? PageImage.LOST : version.kind;
        }
        return new StoreAnswer.Image(
                new PageImage(
                        page,
                        versions.stream().mapToInt(Version::index).toArray(),
                        versions.stream().mapToLong(Version::seq).toArray(),
                        kinds,
                        read.good()));
    }
}
