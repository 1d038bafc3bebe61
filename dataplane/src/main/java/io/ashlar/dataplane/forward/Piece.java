package io.ashlar.dataplane.forward;

import java.util.ArrayList;
import java.util.List;

/**
 * A part of a read or write that is small enough for one frame. It starts {@code at} bytes after
 * the start of the request.
 */
record Piece(int at, int length) {

    /** Splits a request into pieces that share no block. */
    static List<Piece> split(long offset, int length) {
        List<Piece> pieces = new ArrayList<>(1 + length / Limits.PIECE_BYTES + 1);
        int at = 0;
        while (at < length) {
            int toBoundary = Limits.PIECE_BYTES - (int) ((offset + at) & (Limits.PIECE_BYTES - 1));
            int piece = Math.min(toBoundary, length - at);
            pieces.add(new Piece(at, piece));
            at += piece;
        }
        return pieces;
    }
}
