package io.ashlar.dataplane.nvme.auth;

import static java.math.BigInteger.ONE;
import static java.math.BigInteger.TWO;

import java.math.BigInteger;
import java.util.Optional;
import java.util.Random;

/**
 * The finite-field Diffie-Hellman groups of RFC 7919, cheapest first. Exponentiation runs on an
 * event loop, so exponents are as short as appendix A of the RFC allows. Each is used once.
 */
enum DhGroup {
    FFDHE_2048(1, 2048, 560_316, 225),
    FFDHE_3072(2, 3072, 2_625_351, 275),
    FFDHE_4096(3, 4096, 5_736_041, 325),
    FFDHE_6144(4, 6144, 15_705_020, 375),
    FFDHE_8192(5, 8192, 10_965_728, 400);

    /** The identifier of the null group, with which no key is exchanged. */
    static final int NULL_ID = 0;

    private final int id;
    private final int bytes;
    private final int exponentBits;
    private final BigInteger prime;

    /** The RFC defines each prime as 2^b - 2^(b-64) + (floor(2^(b-130) e) + offset) 2^64 - 1. */
    DhGroup(int id, int bits, int offset, int exponentBits) {
        this.id = id;
        this.bytes = bits / Byte.SIZE;
        this.exponentBits = exponentBits;
        this.prime =
                ONE.shiftLeft(bits)
                        .subtract(ONE.shiftLeft(bits - 64))
                        .add(scaledE(bits - 130).add(BigInteger.valueOf(offset)).shiftLeft(64))
                        .subtract(ONE);
    }

    /** Returns floor(2^bits e), as the sum of 1/n! with extra bits that absorb the rounding. */
    private static BigInteger scaledE(int bits) {
        BigInteger sum = BigInteger.ZERO;
        BigInteger term = ONE.shiftLeft(bits + Long.SIZE);
        for (int n = 1; term.signum() > 0; n++) {
            sum = sum.add(term);
            term = term.divide(BigInteger.valueOf(n));
        }
        return sum.shiftRight(Long.SIZE);
    }

    int id() {
        return id;
    }

    /** The length of a public value and of a shared secret. */
    int bytes() {
        return bytes;
    }

    BigInteger prime() {
        return prime;
    }

    BigInteger newExponent(Random random) {
        return new BigInteger(exponentBits, random).setBit(exponentBits);
    }

    byte[] publicValue(BigInteger exponent) {
        return padded(TWO.modPow(exponent, prime));
    }

    /**
     * Returns the shared secret, or empty unless the other side's value is in 2 to p - 2. The prime
     * is safe, so every value in that range generates a large subgroup (RFC 7919, 5.1).
     */
    Optional<byte[]> sharedSecret(BigInteger exponent, byte[] otherValue) {
        BigInteger other = new BigInteger(1, otherValue);
        if (other.compareTo(TWO) < 0 || other.compareTo(prime.subtract(TWO)) > 0) {
            return Optional.empty();
        }
        return Optional.of(padded(other.modPow(exponent, prime)));
    }

    /** Encodes a value big-endian. Leading zeros are part of what both sides hash. */
    private byte[] padded(BigInteger value) {
        byte[] minimal = value.toByteArray();
        int length = Math.min(minimal.length, bytes);
        byte[] result = new byte[bytes];
        System.arraycopy(minimal, minimal.length - length, result, bytes - length, length);
        return result;
    }
}
