package io.ashlar.dataplane.store.log;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * An in-memory file with copy-on-write pieces. Tests make thousands of copies, and change little in
 * each.
 */
final class SharedBytes {

    private static final int SHIFT = 13;
    private static final int PIECE = 1 << SHIFT;
    private static final byte[] ZEROS = new byte[PIECE];

    private byte[][] pieces;
    private boolean[] own;
    private int length;

    SharedBytes() {
        this(new byte[0][], 0);
    }

    private SharedBytes(byte[][] pieces, int length) {
        this.pieces = pieces;
        this.own = new boolean[pieces.length];
        this.length = length;
    }

    SharedBytes copy() {
        Arrays.fill(own, false);
        return new SharedBytes(pieces.clone(), length);
    }

    int length() {
        return length;
    }

    void write(long at, byte[] source, int count) {
        int end = Math.toIntExact(at + count);
        grow(end);
        int done = 0;
        while (done < count) {
            int place = (int) at + done;
            int n = Math.min(count - done, PIECE - (place & PIECE - 1));
            System.arraycopy(source, done, piece(place >> SHIFT), place & PIECE - 1, n);
            done += n;
        }
    }

    void fill(int from, int to, byte value) {
        for (int place = from; place < Math.min(to, length); place++) {
            piece(place >> SHIFT)[place & PIECE - 1] = value;
        }
    }

    void truncate(long shorter) {
        fill((int) shorter, length, (byte) 0);
        length = (int) Math.min(length, shorter);
    }

    void flip(long bit) {
        int place = (int) (bit / 8);
        piece(place >> SHIFT)[place & PIECE - 1] ^= (byte) (1 << bit % 8);
    }

    /** Returns the number of bytes read. */
    int read(ByteBuffer target, long at) {
        int count = Math.clamp(length - at, 0, target.remaining());
        int left = count;
        int place = (int) at;
        while (left > 0) {
            int n = Math.min(left, PIECE - (place & PIECE - 1));
            target.put(pieces[place >> SHIFT], place & PIECE - 1, n);
            place += n;
            left -= n;
        }
        return count;
    }

    byte[] toArray() {
        ByteBuffer all = ByteBuffer.allocate(length);
        read(all, 0);
        return all.array();
    }

    private void grow(int end) {
        int needed = Math.ceilDiv(end, PIECE);
        if (needed > pieces.length) {
            int before = pieces.length;
            int room = Math.max(needed, before * 2);
            pieces = Arrays.copyOf(pieces, room);
            own = Arrays.copyOf(own, room);
            Arrays.fill(pieces, before, room, ZEROS);
        }
        length = Math.max(length, end);
    }

    /** Returns a writable piece, and copies it first if it is shared. */
    private byte[] piece(int index) {
        if (!own[index]) {
            pieces[index] = pieces[index].clone();
            own[index] = true;
        }
        return pieces[index];
    }
}
