package io.ashlar.dataplane.nvme.auth;

import java.util.Random;

/** A random value and a sequence number, which the other side must include in its response. */
final class Challenge {

    final byte[] value;
    final int sequence;

    Challenge(byte[] value, int sequence) {
        this.value = value;
        this.sequence = sequence;
    }

    /** Creates a challenge whose sequence number is not 0, which is reserved. */
    static Challenge fresh(int bytes, Random random) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return new Challenge(value, (int) random.nextLong(1, 1L << Integer.SIZE));
    }
}
