package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.DirectoryFiles;
import io.ashlar.dataplane.store.log.format.BlockEntry;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.PageCacheIdentity;
import io.ashlar.dataplane.store.log.format.Superblock;
import io.ashlar.dataplane.store.log.format.TwinFile;
import io.ashlar.dataplane.store.log.read.BlockRead;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Reads a device offline, without a cluster and without changing it. It inspects, verifies and
 * exports mirrors for disaster recovery. No server may have the device open. Not thread-safe.
 */
public final class DeviceInspector implements AutoCloseable {

    private static final LogOptions OPTIONS =
            new LogOptions(1 << 20, 1 << 20, Long.MAX_VALUE, 0, 1 << 14, 1, true);

    private final Recovery.Found found;
    private final Device device;

    private DeviceInspector(Recovery.Found found) {
        this.found = found;
        this.device = found.device();
    }

    /**
     * Opens a device of any cluster, and replays its log in memory.
     *
     * @throws StorageException as {@link LogStore#open} does, except for WRONG_CLUSTER
     */
    public static DeviceInspector open(Path directory) {
        try {
            DirectoryFiles files = DirectoryFiles.look(directory);
            try {
                return open(files);
            } catch (IOException | RuntimeException e) {
                files.close();
                throw e;
            }
        } catch (IOException e) {
            throw StorageException.io("device " + directory + " cannot be read", e);
        }
    }

    static DeviceInspector open(DeviceFiles files) throws IOException {
        return new DeviceInspector(Recovery.inspect(files, OPTIONS));
    }

    /** Returns the device's id. */
    public DeviceId id() {
        return device.superblock.device();
    }

    /** Returns the cluster that the device belongs to. */
    public ClusterId cluster() {
        return device.superblock.cluster();
    }

    /** Returns the maximum size of the log. */
    public long capacityBytes() {
        return device.superblock.capacity();
    }

    /**
     * Returns the mirrors in order of id, as a server would find them if it opened the device now.
     * Does not scan their block maps.
     *
     * @param directory the device's directory
     */
    public List<StoredMirror> mirrors(Path directory) {
        try {
            boolean suspect = found.mayLackWrites(PageCacheIdentity.of(directory));
            return device.mirrors.values().stream()
                    .map(MirrorState::stored)
                    .map(mirror -> suspect ? mirror.asSuspect() : mirror)
                    .toList();
        } catch (IOException e) {
            throw StorageException.io("device " + directory + " cannot be read", e);
        }
    }

    /** Returns the volumes with blocks that the device has compressed, or has tried to. */
    public Set<VolumeId> compressedVolumes() {
        if (device.version < DeviceTable.COMPRESSION) {
            return Set.of();
        }
        Set<VolumeId> found = new HashSet<>();
        for (MirrorState mirror : device.mirrors.values()) {
            VolumeId volume = mirror.row.label().volume();
            if (!found.contains(volume)
                    && mirror.versions.maps().stream().anyMatch(this::hasEncodedBlock)) {
                found.add(volume);
            }
        }
        return Set.copyOf(found);
    }

    private boolean hasEncodedBlock(BlockMap map) {
        boolean found = false;
        for (int p = nextPage(map, 0); p < map.pages() && !found; p = nextPage(map, p + 1)) {
            MapPage page = map.page(p);
            found = IntStream.range(0, Blocks.PER_PAGE).anyMatch(i -> page.encodedBytes(i) != 0);
            device.cache.trim();
        }
        return found;
    }

    /** Returns the next page that may have data. */
    private static int nextPage(BlockMap map, int from) {
        return map.nextPage(from, map.pages());
    }

    private static int endOfEqualPages(BlockMap map, int page) {
        return Math.max(page + 1, map.uniformUntil(page, map.pages()));
    }

    /** Returns a report on the device, with block counts for each mirror. */
    public DeviceReport report() {
        List<DeviceReport.MirrorCount> counts = new ArrayList<>();
        device.mirrors.values().forEach(mirror -> counts.add(count(mirror)));
        return new DeviceReport(
                device.superblock.device(),
                device.superblock.cluster(),
                device.superblock.capacity(),
                (long) device.segments.free() * device.superblock.segmentBytes(),
                found.end().number(),
                found.synced(),
                found.table().clean(),
                found.table().cacheIdentity().bootId(),
                found.table().syncFailed(),
                counts);
    }

    private DeviceReport.MirrorCount count(MirrorState mirror) {
        long[] kinds = new long[4];
        for (int p = 0; p < mirror.map.pages(); ) {
            MapPage page = mirror.map.page(p);
            int end = endOfEqualPages(mirror.map, p);
            for (int i = 0; i < Blocks.PER_PAGE; i++) {
                kinds[page.kind(i)] += end - p;
            }
            p = end;
            device.cache.trim();
        }
        return new DeviceReport.MirrorCount(
                mirror.stored(),
                kinds[BlockEntry.DATA],
                kinds[BlockEntry.ZERO],
                kinds[BlockEntry.LOST],
                old(mirror));
    }

    private long old(MirrorState mirror) {
        long old = 0;
        for (BlockMap layer : mirror.versions.maps().subList(1, mirror.versions.maps().size())) {
            for (int p = nextPage(layer, 0); p < layer.pages(); p = nextPage(layer, p + 1)) {
                MapPage page = layer.page(p);
                for (int i = 0; i < Blocks.PER_PAGE; i++) {
                    old += page.kind(i) == BlockEntry.DATA ? 1 : 0;
                }
                device.cache.trim();
            }
        }
        return old;
    }

    /**
     * Reads all blocks of all mirrors, including the old versions that snapshots need, and returns
     * the damaged ones in order.
     */
    public List<BadBlock> verify() {
        List<BadBlock> bad = new ArrayList<>();
        for (MirrorState mirror : device.mirrors.values()) {
            int end = mirror.map.pages();
            for (int p = mirror.versions.nextPage(0, end);
                    p < end;
                    p = mirror.versions.nextPage(p + 1, end)) {
                readPage(mirror.map, p, bad);
                for (BlockMap layer : mirror.versions.maps()) {
                    if (layer.layer() > 0) {
                        verifyOldVersions(mirror, layer, p, bad);
                    }
                }
            }
        }
        return bad;
    }

    /** Like the scrub, it ignores the versions that no snapshot needs. */
    private void verifyOldVersions(
            MirrorState mirror, BlockMap layer, int page, List<BadBlock> bad) {
        List<BadBlock> all = new ArrayList<>();
        readPage(layer, page, all);
        for (BadBlock block : all) {
            List<MapPage> old = mirror.versions.old(page);
            if (mirror.versions
                    .needed(old, page, BlockMap.indexOf(block.block()))
                    .contains(layer.page(page))) {
                bad.add(block);
            }
        }
    }

    /**
     * Returns the names of the files that are stored in two copies, of which one is damaged or
     * outdated. A server repairs these files when it opens the device.
     */
    public List<String> damagedCopies() {
        List<String> damaged = new ArrayList<>();
        try (TwinFile superblock =
                TwinFile.open(
                        device.files, Superblock.NAME, Superblock.MAGIC, Superblock.VERSION)) {
            for (TwinFile twin : List.of(superblock, device.table, device.root)) {
                if (!twin.agrees()) {
                    damaged.add(twin.toString());
                }
            }
        } catch (IOException e) {
            throw StorageException.io("device " + device.files.place() + " cannot be read", e);
        }
        return damaged;
    }

    /** Returns whether the log ends early, or has failed, so that flushed writes may be missing. */
    public boolean lostWrites() {
        return found.lostSyncedRecords() || found.table().syncFailed();
    }

    /**
     * Overwrites with zeros the data that an image has where a mirror was trimmed or zeroed. An
     * export skips those blocks. The parameters match {@link #export}.
     */
    public void clearZeroed(MirrorId id, FileChannel image, long at, long end) throws IOException {
        MirrorState mirror = mirror(id);
        long limit = Math.min(end, image.size());
        ByteBuffer block = ByteBuffer.allocate(Blocks.SIZE);
        for (long number = 0;
                at + (number << Blocks.SHIFT) < limit && number < mirror.row.label().extentBlocks();
                number++) {
            MapPage page = mirror.map.pageOf(number);
            int index = BlockMap.indexOf(number);
            long offset = at + (number << Blocks.SHIFT);
            if (page.hasEntry(index) && page.reportedKind(index) != BlockEntry.DATA) {
                image.read(
                        block.clear().limit((int) Math.min(Blocks.SIZE, limit - offset)), offset);
                ByteBuffer zeros = ByteBuffer.allocate(block.flip().remaining());
                while (!block.equals(zeros) && zeros.hasRemaining()) {
                    offset += image.write(zeros, offset);
                }
            }
            if (index == Blocks.PER_PAGE - 1) {
                device.cache.trim();
            }
        }
    }

    /**
     * Exports a mirror to a raw image, which may already hold other mirrors. Holes and damaged
     * blocks are skipped. Returns the damaged blocks.
     *
     * @param image the image, open for writing
     * @param at the byte offset in the image of the mirror's first block
     * @param end the volume's size in bytes; the image is extended to it, and nothing is written
     *     beyond it
     * @param cipher the volume's cipher
     * @param place the block number in the volume of the mirror's first block
     * @throws StorageException NOT_FOUND if there is no such mirror, IO if the image cannot be
     *     written
     */
    public List<BadBlock> export(
            MirrorId id, FileChannel image, long at, long end, BlockCipher cipher, long place) {
        MirrorState mirror = mirror(id);
        List<BadBlock> bad = new ArrayList<>();
        try {
            for (int p = nextPage(mirror.map, 0);
                    p < mirror.map.pages();
                    p = nextPage(mirror.map, p + 1)) {
                long first = (long) p * Blocks.PER_PAGE;
                BlockRead read = readPage(mirror.map, p, bad);
                byte[] plain =
                        cipher.open(place + first, new Payload(read.bytes(), read.checksums()));
                write(image, at + (first << Blocks.SHIFT), end, read, plain);
            }
            if (image.size() < end) {
                image.write(ByteBuffer.allocate(1), end - 1);
            }
            image.force(true);
        } catch (IOException e) {
            throw StorageException.io("the image cannot be written", e);
        }
        return bad;
    }

    private MirrorState mirror(MirrorId id) {
        return Optional.ofNullable(device.mirrors.get(id))
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "no mirror "
                                        + id
                                        + " on this device; it has "
                                        + device.mirrors.keySet()));
    }

    /** Returns the mirrors in order of id, as stored, without marking any as suspect. */
    public List<StoredMirror> stored() {
        return device.mirrors.values().stream().map(MirrorState::stored).toList();
    }

    /**
     * Returns the blocks of a mirror that were never written. A clone reads these from its parent.
     */
    public BlockSet unwritten(MirrorId id) {
        MirrorState mirror = mirror(id);
        BlockSet unwritten = new BlockSet();
        long blocks = mirror.row.label().extentBlocks();
        for (int p = 0; p < mirror.map.pages(); p = endOfEqualPages(mirror.map, p)) {
            MapPage page = mirror.map.page(p);
            long first = (long) p * Blocks.PER_PAGE;
            if (page.equals(mirror.map.empty())) {
                long end =
                        Math.min(blocks, (long) endOfEqualPages(mirror.map, p) * Blocks.PER_PAGE);
                unwritten.add(new BlockRange(first, (int) (end - first)));
                continue;
            }
            long[] mask = new long[Blocks.PER_PAGE / Long.SIZE];
            for (int i = 0; i < Blocks.PER_PAGE && first + i < blocks; i++) {
                mask[i / Long.SIZE] |= written(page, i) ? 0 : 1L << (i % Long.SIZE);
            }
            unwritten.addPage(p, mask);
            device.cache.trim();
        }
        return unwritten;
    }

    private static boolean written(MapPage page, int index) {
        return page.seq(index) != 0 || page.kind(index) == BlockEntry.LOST;
    }

    /**
     * Like {@link #export}, but exports selected blocks of a snapshot.
     *
     * @param cut one of the mirror's snapshot points; the mirror must have no stale blocks
     * @param wanted the blocks to export; on return, the set holds only the blocks that had never
     *     been written when the snapshot was taken
     */
    public List<BadBlock> exportAsOf(
            MirrorId id,
            Cut cut,
            BlockSet wanted,
            FileChannel image,
            long at,
            long end,
            BlockCipher cipher,
            long place)
            throws IOException {
        MirrorState mirror = mirror(id);
        List<BadBlock> bad = new ArrayList<>();
        for (int p : List.copyOf(wanted.pages())) {
            if (p >= mirror.map.pages() || mirror.map.page(p).equals(mirror.map.empty())) {
                continue; // the parent is smaller, or has never written this page
            }
            long first = (long) p * Blocks.PER_PAGE;
            BlockRead read = new BlockRead(device.readable, Blocks.PER_PAGE);
            for (int i = 0; i < Blocks.PER_PAGE; i++) {
                MapPage page = mirror.versions.asOf(first + i, cut.at().seq());
                boolean found = wanted.contains(first + i) && written(page, i);
                read.add(i, found ? page : mirror.map.empty(), i);
                if (found) {
                    wanted.remove(new BlockRange(first + i, 1));
                }
            }
            read.run();
            for (int i : read.bad()) {
                bad.add(new BadBlock(id, first + i, read.seq(i)));
            }
            byte[] plain = cipher.open(place + first, new Payload(read.bytes(), read.checksums()));
            write(image, at + (first << Blocks.SHIFT), end, read, plain);
            device.cache.trim();
        }
        return bad;
    }

    private static void write(
            FileChannel image, long pageAt, long end, BlockRead read, byte[] plain)
            throws IOException {
        boolean[] damaged = new boolean[Blocks.PER_PAGE];
        for (int i : read.bad()) {
            damaged[i] = true;
        }
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            long at = pageAt + ((long) i << Blocks.SHIFT);
            if (read.locations()[i] != 0 && !damaged[i] && at < end) {
                int length = (int) Math.min(Blocks.SIZE, end - at);
                ByteBuffer block = ByteBuffer.wrap(plain, i << Blocks.SHIFT, length);
                while (block.hasRemaining()) {
                    at += image.write(block, at);
                }
            }
        }
    }

    private BlockRead readPage(BlockMap map, int index, List<BadBlock> bad) {
        MapPage page = map.page(index);
        BlockRead read = new BlockRead(device.readable, Blocks.PER_PAGE);
        for (int i = 0; i < Blocks.PER_PAGE; i++) {
            read.add(i, page, i);
        }
        try {
            read.run();
        } catch (IOException e) {
            throw StorageException.io("device " + device.files.place() + " cannot be read", e);
        }
        for (int i : read.bad()) {
            long block = (long) index * Blocks.PER_PAGE + i;
            bad.add(new BadBlock(new MirrorId(map.owner().mirror()), block, page.seq(i)));
        }
        device.cache.trim();
        return read;
    }

    @Override
    public void close() {
        try {
            device.close();
        } catch (IOException e) {
            throw StorageException.io(
                    "device " + device.superblock.device() + " cannot be closed", e);
        }
    }
}
