package io.ashlar.dataplane.store.log.gc;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.log.format.BlockCodec;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.Owner;
import io.ashlar.dataplane.store.log.format.RecordType;
import io.ashlar.dataplane.store.log.format.SegmentReader;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.EntryPage;
import io.ashlar.dataplane.store.log.state.LocationPage;
import io.ashlar.dataplane.store.log.state.LogRange;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.StoredPage;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.LogTail;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Appends the live data among a victim's records and blocks to the log again. Liveness is checked
 * in the same call that appends, because requests run between the calls. Runs on the device thread.
 */
final class Relocator {

    private final Device device;
    private final LogTail tail;
    private final Appender appender;
    private final byte[] data = new byte[Blocks.SIZE];

    Relocator(Device device, LogTail tail, Appender appender) {
        this.device = device;
        this.tail = tail;
        this.appender = appender;
    }

    private @Nullable MirrorState mirrorOf(Owner owner) {
        MirrorState mirror = device.mirrors.get(new MirrorId(owner.mirror()));
        return mirror != null && mirror.row.owner().equals(owner) ? mirror : null;
    }

    /**
     * Moves a record that is needed as a whole: a part of a map, or a change above the floor. The
     * blocks of all other records, and of a damaged change, are left to {@link #moveBlocks}.
     *
     * @return the bytes of block data moved
     */
    long moveRecord(SegmentReader reader, Chunk.Entry entry) throws IOException {
        LogRecord record = entry.frame().record();
        MirrorState mirror = mirrorOf(record.owner());
        if (mirror == null) {
            return 0;
        }
        if (record.type().isOfMap()) {
            BlockMap map = mirror.versions.map(record.layer());
            if (map != null) {
                markForRewrite(map, record, entry.payloadAt());
            }
            if (record.type() == RecordType.MAP_PAGE
                    && mirror.versions.journal().release((int) record.first(), entry.payloadAt())) {
                appender.changed();
            }
            return 0;
        }
        Optional<byte[]> blocks =
                isTail(mirror, record, entry.at())
                        ? reader.changedBlocks(entry.frame(), entry.at())
                        : Optional.empty();
        return blocks.isPresent() ? moveChange(mirror, record, blocks.get()) : 0;
    }

    /** If the map still refers to this record, makes the next checkpoint store a new copy. */
    private void markForRewrite(BlockMap map, LogRecord record, long payloadAt) {
        int number = (int) record.first();
        if (record.type() == RecordType.MAP_INDEX) {
            MapRoot.IndexPart part = map.index().part(number);
            if (part != null && part.at() == payloadAt) {
                map.index().touch(number);
                appender.changed();
            }
            return;
        }
        StoredPage stored = map.index().get(number);
        if (stored == null) {
            return;
        }
        if (stored.at() == payloadAt) {
            map.markForRewrite(number);
            appender.changed();
        } else if (stored.changesAt() == payloadAt) {
            map.markChangesForRewrite(number);
            appender.changed();
        }
    }

    private static boolean isTail(MirrorState mirror, LogRecord record, long at) {
        return switch (record.type()) {
            case WRITE, ZERO, CUT, TAIL ->
                    mirror.tail.contains(record.position().seq())
                            && mirror.tail.at(record.position().seq()) == at;
            case COPY,
                    RELOCATE,
                    REPAIR,
                    RESYNC,
                    KEEP,
                    MAP_PAGE,
                    MAP_CHANGES,
                    MAP_INDEX,
                    COALESCE,
                    COPY_ZEROS ->
                    false;
        };
    }

    private long moveChange(MirrorState mirror, LogRecord r, byte[] payload) throws IOException {
        appender.append(
                mirror,
                new LogRecord(
                        RecordType.TAIL,
                        r.trim(),
                        r.owner(),
                        r.position(),
                        r.first(),
                        r.blocks(),
                        r.floor(),
                        r.body()),
                payload);
        return payload.length;
    }

    /**
     * Moves the live ones among blocks of one map page.
     *
     * @return the bytes of block data moved
     */
    long moveBlocks(Chunk chunk, List<Chunk.Block> blocks) throws IOException {
        MirrorState mirror = mirrorOf(blocks.getFirst().owner());
        if (mirror == null) {
            return 0;
        }
        if (!mirror.versions.journal().isEnabled() || mirror.versions.maps().size() == 1) {
            return moveBlocks(mirror, chunk, blocks, /* current= */ false);
        }
        // Without the mark, replaying the record needs whole pages to tell which version has moved.
        Map<Boolean, List<Chunk.Block>> byMark =
                blocks.stream()
                        .collect(
                                Collectors.partitioningBy(block -> located(mirror, block) != null));
        return moveBlocks(mirror, chunk, byMark.getOrDefault(true, List.of()), /* current= */ true)
                + moveBlocks(
                        mirror, chunk, byMark.getOrDefault(false, List.of()), /* current= */ false);
    }

    private long moveBlocks(
            MirrorState mirror, Chunk chunk, List<Chunk.Block> blocks, boolean current)
            throws IOException {
        if (blocks.isEmpty()) {
            return 0;
        }
        Relocation moved =
                new Relocation(
                        tail, appender, mirror, blocks.getFirst().page(), blocks.size(), current);
        for (Chunk.Block block : blocks) {
            BlockEntry entry = liveEntry(mirror, block);
            if (entry == null) {
                continue;
            }
            boolean whole = chunk.copy(block, data) && isIntact(entry);
            if (!whole) {
                if (device.readable.read(ByteBuffer.wrap(data, 0, block.length()), block.at())
                        < block.length()) {
                    continue; // keep the block and its segment: a later read may succeed
                }
                whole = isIntact(entry);
            }
            // A damaged block is not moved. It is marked lost, so that reads report it.
            moved.add(
                    whole ? entry : new BlockEntry(entry.index(), BlockEntry.LOST, 0, entry.seq()),
                    data);
        }
        return moved.finish();
    }

    /** Returns the map entry that locates a block, or null if the block is dead. */
    private static @Nullable BlockEntry liveEntry(MirrorState mirror, Chunk.Block block) {
        int index = BlockMap.indexOf(block.number());
        LocationPage located = located(mirror, block);
        if (located != null) {
            return new BlockEntry(
                    index,
                    BlockEntry.DATA,
                    block.checksum(),
                    block.seq(),
                    located.encodedBytes(index));
        }
        if (block.inOrder()
                && mirror.map.cached(block.page()) instanceof EntryPage current
                && current.at(index) != block.at()
                && !mirror.versions.mayBeOld(block.seq())) {
            return null;
        }
        MapPage page = mirror.versions.pagePointingTo(block.number(), block.at());
        return page == null ? null : page.entry(index);
    }

    /**
     * Returns the page of locations that shows a block to be a current version, if there is one.
     */
    private static @Nullable LocationPage located(MirrorState mirror, Chunk.Block block) {
        return block.inOrder()
                        && mirror.map.cached(block.page()) instanceof LocationPage located
                        && located.at(BlockMap.indexOf(block.number())) == block.at()
                ? located
                : null;
    }

    private boolean isIntact(BlockEntry entry) {
        return BlockCodec.isIntact(data, 0, entry.storedBytes(), entry.checksum());
    }

    /** Returns the parts of maps for which moving a chunk's blocks would wait for the disk. */
    List<LogRange> uncachedMaps(Chunk chunk) {
        List<LogRange> ranges = new ArrayList<>();
        for (List<Chunk.Block> blocks : chunk.pages()) {
            MirrorState mirror = mirrorOf(blocks.getFirst().owner());
            int page = blocks.getFirst().page();
            if (mirror != null && page < mirror.map.pages() && needsPage(mirror.map, blocks)) {
                ranges.addAll(mirror.map.uncachedRanges(page));
            }
        }
        return ranges;
    }

    private static boolean needsPage(BlockMap map, List<Chunk.Block> blocks) {
        if (!(map.cached(blocks.getFirst().page()) instanceof LocationPage located)) {
            return true;
        }
        int live = 0;
        boolean inOrder = true;
        for (Chunk.Block block : blocks) {
            live += located.at(BlockMap.indexOf(block.number())) == block.at() ? 1 : 0;
            inOrder &= block.inOrder();
        }
        return live > 0 && !(inOrder && map.locationsSuffice(located.number(), live));
    }
}
