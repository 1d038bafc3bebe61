package io.ashlar.dataplane.store.log.format;

import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The top-level record (root) of a checkpoint. It holds the state of all mirrors as of one point in
 * the log. The block maps and their indexes are too large for the root. They are stored in the log,
 * and the root holds the log offsets of the indexes.
 *
 * @param position the log position at which recovery starts to replay
 * @param segments the segments that were in use when the checkpoint finished
 * @param mirrors the mirrors that existed at the checkpoint's position, and deleted mirrors whose
 *     blocks were not yet reclaimed
 * @param taggedFrom the generation from which on all blocks in a segment have a {@link BlockTag},
 *     or {@link #UNTAGGED}
 */
public record MapRoot(
        LogPosition position,
        List<SegmentUse> segments,
        List<MirrorImage> mirrors,
        long taggedFrom) {

    public static final String NAME = "map";
    public static final int MAGIC = 0x50485341; // "ASHP"
    public static final int VERSION = 2;

    /** The version that adds a {@link SnapshotsImage} to each mirror. */
    public static final int SNAPSHOTS = DeviceTable.SNAPSHOTS;

    /** The version that adds the bytes that compression saves to each segment. */
    public static final int COMPRESSION = DeviceTable.COMPRESSION;

    /** The version that adds {@link MapRuns} to each mirror. */
    public static final int ZERO_RUNS = DeviceTable.ZERO_RUNS;

    /** The version that adds {@link #taggedFrom}. */
    public static final int TAGS = DeviceTable.TAGS;

    /** No segment has this generation. */
    public static final long UNTAGGED = Long.MAX_VALUE;

    /** The version that listed the map pages directly, and had no map bytes per segment. */
    private static final int WITHOUT_INDEX = 1;

    public static final MapRoot EMPTY =
            new MapRoot(LogPosition.START, List.of(), List.of(), UNTAGGED);

    /**
     * The usage of one log segment at a checkpoint.
     *
     * @param live the number of blocks in the segment that block maps point to, as of the
     *     checkpoint's position
     * @param maps the number of bytes in the segment that hold map pages and index parts
     * @param saved by how many bytes the live blocks count less, because they are compressed
     */
    public record SegmentUse(
            int index, long generation, long salt, int live, int maps, long saved) {}

    /**
     * The location in the log of one part of a block map's index. Each part locates up to 128 map
     * pages, and is stored in two identical copies.
     *
     * @param number the part's number within the index
     * @param pages the number of map pages that the part lists
     * @param at the part's offset in the log, or 0 if it was never stored
     * @param checksum the CRC32C of one copy of the part
     * @param newest an upper bound for the sequence numbers in the listed map pages
     */
    public record IndexPart(int number, int pages, long at, int checksum, long newest) {

        static final int BYTES = 28;

        /** Returns a part that was never stored. */
        public static IndexPart none(int number) {
            return new IndexPart(number, 0, 0, 0, 0);
        }
    }

    /**
     * A mirror's state at the checkpoint.
     *
     * @param birth the number that distinguishes the mirror from earlier ones with the same id; see
     *     {@link Owner}
     * @param stale the blocks that a resync has yet to copy, encoded by {@link StaleBody}
     * @param tailFirst the sequence number of the first change in {@code tail}
     * @param tail the log locations of the mirror's recent changes, as entries of its {@code
     *     TailIndex}
     * @param versions the mirror's snapshots, and the maps of the old block versions that they need
     * @param index the locations of all parts of the index of the mirror's current block map
     * @param pages the locations of the map pages; used only in a root of format version 1, which
     *     has no index
     * @param runs the zero runs of the current map and then of each layer; empty in earlier
     *     versions
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record MirrorImage(
            long id,
            long birth,
            Position last,
            long floor,
            byte[] stale,
            long tailFirst,
            long[] tail,
            SnapshotsImage versions,
            List<IndexPart> index,
            PageList pages,
            List<MapRuns> runs) {

        /** Returns the image of a dropped mirror, which has only a map left to reclaim. */
        public static MirrorImage dropped(Owner owner) {
            return new MirrorImage(
                    owner.mirror(),
                    owner.birth(),
                    Position.START,
                    0,
                    new byte[0],
                    1,
                    new long[0],
                    SnapshotsImage.NONE,
                    List.of(),
                    PageList.NONE,
                    List.of());
        }

        /** Returns a copy with the indexes of all its maps. The current map's index comes first. */
        public MirrorImage with(List<List<IndexPart>> stored) {
            return new MirrorImage(
                    id,
                    birth,
                    last,
                    floor,
                    stale,
                    tailFirst,
                    tail,
                    versions.with(stored.subList(1, stored.size())),
                    stored.getFirst(),
                    pages,
                    runs);
        }
    }

    /**
     * The stored form of a mirror's snapshots and of the maps of its old block versions (see {@code
     * SnapshotVersions}).
     *
     * @param needsPrune whether there may be old versions that no snapshot needs
     * @param reservedPages the number of map pages reserved for future old versions
     * @param layers for each map of old versions, the locations of its index parts
     */
    public record SnapshotsImage(
            List<Cut> cuts, boolean needsPrune, int reservedPages, List<List<IndexPart>> layers) {

        static final SnapshotsImage NONE = new SnapshotsImage(List.of(), false, 0, List.of());

        SnapshotsImage with(List<List<IndexPart>> stored) {
            return new SnapshotsImage(cuts, needsPrune, reservedPages, stored);
        }

        private long bytes() {
            long bytes = 3 * Integer.BYTES + 1 + (long) cuts.size() * SnapshotPointsBody.CUT_BYTES;
            for (List<IndexPart> index : layers) {
                bytes += Integer.BYTES + (long) index.size() * IndexPart.BYTES;
            }
            return bytes;
        }

        private void encode(ByteWriter to) {
            to.u32(cuts.size());
            SnapshotPointsBody.encode(cuts, to);
            to.u8(needsPrune ? 1 : 0).u32(reservedPages).u32(layers.size());
            layers.forEach(index -> MapRoot.encode(index, to));
        }

        private static SnapshotsImage decode(ByteBuffer from) {
            List<Cut> cuts = SnapshotPointsBody.decode(from, from.getInt());
            boolean needsPrune = from.get() != 0;
            int reservedPages = from.getInt();
            List<List<IndexPart>> layers = new ArrayList<>();
            for (int n = from.getInt(); n > 0; n--) {
                layers.add(parts(from, from.getInt()));
            }
            return new SnapshotsImage(cuts, needsPrune, reservedPages, layers);
        }
    }

    /** Encodes the root in the given format version. */
    public byte[] encode(int version) {
        ByteWriter to = new ByteWriter(encodedBytes(version));
        to.u64(position.generation()).u64(position.end()).u64(position.number());
        to.u32(segments.size());
        for (SegmentUse s : segments) {
            to.u32(s.index).u64(s.generation).u64(s.salt).u32(s.live).u32(s.maps);
            if (version >= COMPRESSION) {
                to.u64(s.saved);
            }
        }
        to.u32(mirrors.size());
        for (MirrorImage mirror : mirrors) {
            encode(mirror, to);
            if (version >= SNAPSHOTS) {
                mirror.versions.encode(to);
            }
            if (version >= ZERO_RUNS) {
                MapRuns.encode(mirror.runs, to);
            }
        }
        if (version >= TAGS) {
            to.u64(taggedFrom);
        }
        return to.toBytes();
    }

    /** Computes the exact size, so that encoding a large root needs no copies. */
    private int encodedBytes(int version) {
        long bytes =
                (version >= TAGS ? 4 : 3) * Long.BYTES
                        + 2 * Integer.BYTES
                        + segments.size() * (version >= COMPRESSION ? 36L : 28L);
        for (MirrorImage m : mirrors) {
            bytes += 6 * Long.BYTES + 3 * Integer.BYTES + m.stale.length;
            bytes += (long) m.tail.length * Long.BYTES;
            bytes += (long) m.index.size() * IndexPart.BYTES;
            bytes += version >= SNAPSHOTS ? m.versions.bytes() : 0;
            bytes += version >= ZERO_RUNS ? MapRuns.encodedBytes(m.runs) : 0;
        }
        return Math.toIntExact(bytes);
    }

    private static void encode(MirrorImage m, ByteWriter to) {
        to.u64(m.id).u64(m.birth).u64(m.last.epoch()).u64(m.last.seq()).u64(m.floor);
        to.bytes(m.stale);
        to.u64(m.tailFirst).u32(m.tail.length);
        for (long entry : m.tail) {
            to.u64(entry);
        }
        encode(m.index, to);
    }

    private static void encode(List<IndexPart> index, ByteWriter to) {
        to.u32(index.size());
        for (IndexPart part : index) {
            to.u32(part.number).u32(part.pages).u64(part.at).u32(part.checksum).u64(part.newest);
        }
    }

    /** Decodes a root of any version. */
    public static MapRoot decode(TwinFile file) throws IOException {
        ByteBuffer body = file.read();
        return decode(body, file.version());
    }

    private static MapRoot decode(ByteBuffer from, int version) {
        LogPosition position = new LogPosition(from.getLong(), from.getLong(), from.getLong());
        List<SegmentUse> segments = new ArrayList<>();
        for (int n = from.getInt(); n > 0; n--) {
            segments.add(
                    new SegmentUse(
                            from.getInt(),
                            from.getLong(),
                            from.getLong(),
                            from.getInt(),
                            version == WITHOUT_INDEX ? 0 : from.getInt(),
                            version < COMPRESSION ? 0 : from.getLong()));
        }
        List<MirrorImage> mirrors = new ArrayList<>();
        for (int n = from.getInt(); n > 0; n--) {
            mirrors.add(mirror(from, version));
        }
        return new MapRoot(position, segments, mirrors, version < TAGS ? UNTAGGED : from.getLong());
    }

    private static MirrorImage mirror(ByteBuffer from, int version) {
        long id = from.getLong();
        long birth = from.getLong();
        Position last = new Position(from.getLong(), from.getLong());
        long floor = from.getLong();
        byte[] stale = ByteWriter.bytes(from);
        long tailFirst = from.getLong();
        long[] tail = new long[from.getInt()];
        for (int i = 0; i < tail.length; i++) {
            tail[i] = from.getLong();
        }
        int count = from.getInt();
        PageList pages = version == WITHOUT_INDEX ? PageList.read(from, count) : PageList.NONE;
        List<IndexPart> index = version == WITHOUT_INDEX ? List.of() : parts(from, count);
        SnapshotsImage versions =
                version < SNAPSHOTS ? SnapshotsImage.NONE : SnapshotsImage.decode(from);
        List<MapRuns> runs = version < ZERO_RUNS ? List.of() : MapRuns.decode(from);
        return new MirrorImage(
                id, birth, last, floor, stale, tailFirst, tail, versions, index, pages, runs);
    }

    private static List<IndexPart> parts(ByteBuffer from, int count) {
        List<IndexPart> index = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            index.add(
                    new IndexPart(
                            from.getInt(),
                            from.getInt(),
                            from.getLong(),
                            from.getInt(),
                            from.getLong()));
        }
        return index;
    }
}
