package io.ashlar.dataplane.store.log.read;

import io.ashlar.dataplane.store.log.read.BlockRead.Piece;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The pieces of a read that one disk request fetches, in the order of the log. */
record ReadRange(BlockRead read, List<Piece> pieces) {

    /** Pieces that are at most this many bytes apart are read together. */
    static final int MAX_GAP = 4096;

    /** Covers the missing blocks of a read with ranges of at most {@code maxBytes}. */
    static List<ReadRange> of(BlockRead read, int maxBytes) {
        List<Piece> pieces = read.missingPieces(maxBytes);
        pieces.sort(Comparator.comparingLong(Piece::at));
        List<ReadRange> ranges = new ArrayList<>(pieces.size());
        int first = 0;
        for (int i = 1; i <= pieces.size(); i++) {
            if (i == pieces.size()
                    || pieces.get(i).at() - pieces.get(i - 1).end() > MAX_GAP
                    || pieces.get(i).end() - pieces.get(first).at() > maxBytes) {
                ranges.add(new ReadRange(read, pieces.subList(first, i)));
                first = i;
            }
        }
        return ranges;
    }

    long at() {
        return pieces.getFirst().at();
    }

    int length() {
        return (int) (pieces.getLast().end() - at());
    }

    /** Passes the bytes of the range to the read. */
    void take(MemorySegment bytes) {
        pieces.forEach(piece -> read.takeIfValid(piece, bytes, piece.at() - at()));
    }
}
