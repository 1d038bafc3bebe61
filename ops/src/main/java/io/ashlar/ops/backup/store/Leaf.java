package io.ashlar.ops.backup.store;

import io.ashlar.common.block.Blocks;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The block map of one 128 MiB part of a volume. A backup stores blocks in chunks, which are groups
 * of up to 64 blocks that are compressed together. For each allocated block, this map gives the
 * chunk and the block's index in it. Unmapped blocks are zeros. Mutable; used by one thread.
 */
final class Leaf {

    /** The number of blocks in a part, which makes 128 MiB. */
    static final int BLOCKS = 32768;

    /**
     * The most blocks of a chunk (256 KiB). That is large enough to compress well, and small enough
     * to fetch when only one of its blocks is needed.
     */
    static final int CHUNK_BLOCKS = 64;

    static final long BYTES = (long) BLOCKS * Blocks.SIZE;

    /**
     * A run of blocks that are consecutive both in the volume and in a chunk.
     *
     * @param index the position of the first block in the chunk
     */
    record Piece(int count, Place chunk, int index) {

        private Piece from(int skipped) {
            return new Piece(count - skipped, chunk, index + skipped);
        }

        private Piece first(int blocks) {
            return new Piece(blocks, chunk, index);
        }
    }

    /** The pieces by their first block, counted from the start of the part. */
    private final TreeMap<Integer, Piece> pieces = new TreeMap<>();

    /** Unmaps a range of blocks. */
    void clear(int first, int count) {
        int end = first + count;
        cut(first);
        cut(end);
        pieces.subMap(first, end).clear();
    }

    /** Maps the blocks from {@code first} on to a piece of a chunk. */
    void put(int first, Piece piece) {
        clear(first, piece.count);
        pieces.put(first, piece);
    }

    private void cut(int at) {
        Map.Entry<Integer, Piece> before = pieces.lowerEntry(at);
        if (before != null && before.getKey() + before.getValue().count > at) {
            int kept = at - before.getKey();
            pieces.put(before.getKey(), before.getValue().first(kept));
            pieces.put(at, before.getValue().from(kept));
        }
    }

    /** Takes the selected blocks from another map of the same part. */
    void copy(Leaf other, BitSet blocks) {
        for (Span span : Span.of(blocks)) {
            int end = span.first() + span.count();
            other.cut(span.first());
            other.cut(end);
            clear(span.first(), span.count());
            pieces.putAll(other.pieces.subMap(span.first(), end));
        }
    }

    /** Maps these blocks to a chunk that has them in this order. */
    void put(List<Span> spans, Place chunk) {
        int index = 0;
        for (Span span : spans) {
            put(span.first(), new Piece(span.count(), chunk, index));
            index += span.count();
        }
    }

    /** The blocks that have data. */
    BitSet mapped() {
        BitSet blocks = new BitSet();
        pieces.forEach((first, piece) -> blocks.set(first, first + piece.count));
        return blocks;
    }

    /** The blocks that another map of the same part has at the same position of the same chunk. */
    BitSet sharedWith(Leaf other) {
        BitSet shared = new BitSet();
        pieces.forEach((first, piece) -> {
            int end = first + piece.count;
            for (Map.Entry<Integer, Piece> entry : other.piecesFrom(first).entrySet()) {
                int start = entry.getKey();
                Piece theirs = entry.getValue();
                if (start >= end) {
                    break;
                }
                if (theirs.chunk.equals(piece.chunk)
                        && theirs.index - start == piece.index - first) {
                    shared.set(Math.max(first, start), Math.min(end, start + theirs.count));
                }
            }
        });
        return shared;
    }

    /** The blocks whose data is in one of these packs. */
    BitSet blocksIn(Set<String> packs) {
        BitSet blocks = new BitSet();
        pieces.forEach((first, piece) -> {
            if (packs.contains(piece.chunk.pack())) {
                blocks.set(first, first + piece.count);
            }
        });
        return blocks;
    }

    Map<Integer, Piece> pieces() {
        return pieces;
    }

    /** The pieces that have a block at or after {@code first}. It does not change the leaf. */
    Map<Integer, Piece> piecesFrom(int first) {
        Map.Entry<Integer, Piece> before = pieces.lowerEntry(first);
        boolean overlaps = before != null && before.getKey() + before.getValue().count > first;
        return pieces.tailMap(overlaps ? Objects.requireNonNull(before).getKey() : first);
    }

    boolean isEmpty() {
        return pieces.isEmpty();
    }

    long blocks() {
        return pieces.values().stream().mapToLong(Piece::count).sum();
    }

    /** The data packs that this leaf refers to. */
    Set<String> packs() {
        Set<String> packs = new TreeSet<>();
        pieces.values().forEach(piece -> packs.add(piece.chunk.pack()));
        return packs;
    }

    byte[] bytes() {
        PlaceTable chunks = new PlaceTable();
        pieces.values().forEach(piece -> chunks.add(piece.chunk));
        BytesOut out = new BytesOut();
        chunks.write(out);
        out.number(pieces.size());
        int last = 0;
        for (Map.Entry<Integer, Piece> entry : pieces.entrySet()) {
            Piece piece = entry.getValue();
            out.number(entry.getKey() - last);
            out.number(piece.count);
            out.number(chunks.indexOf(piece.chunk));
            out.number(piece.index);
            last = entry.getKey();
        }
        return out.bytes();
    }

    static Leaf read(byte[] bytes) {
        BytesIn in = new BytesIn(bytes);
        List<Place> chunks = PlaceTable.read(in);
        Leaf leaf = new Leaf();
        int count = in.number();
        int at = 0;
        for (int i = 0; i < count; i++) {
            at += in.number();
            int blocks = in.number();
            leaf.pieces.put(at, new Piece(blocks, chunks.get(in.number()), in.number()));
        }
        return leaf;
    }

    /** The pieces, grouped by their chunk. */
    Map<Place, List<Map.Entry<Integer, Piece>>> byChunk() {
        Map<Place, List<Map.Entry<Integer, Piece>>> chunks = new LinkedHashMap<>();
        for (Map.Entry<Integer, Piece> entry : pieces.entrySet()) {
            chunks.computeIfAbsent(entry.getValue().chunk, _ -> new ArrayList<>()).add(entry);
        }
        return chunks;
    }
}
