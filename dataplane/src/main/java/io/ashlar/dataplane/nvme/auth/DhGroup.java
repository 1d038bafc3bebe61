package io.ashlar.dataplane.nvme.auth;

import static java.math.BigInteger.TWO;

import java.math.BigInteger;
import java.util.Optional;
import java.util.Random;

/**
 * The two smallest finite-field Diffie-Hellman groups of RFC 7919, cheapest first. Exponentiation
 * runs on an event loop, for a host that has not authenticated yet. The larger groups are therefore
 * left out, and exponents are as short as appendix A of the RFC allows. Each is used once.
 */
enum DhGroup {
    FFDHE_2048(
            1,
            225,
            """
            FFFFFFFFFFFFFFFFADF85458A2BB4A9AAFDC5620273D3CF1D8B9C583CE2D3695
            A9E13641146433FBCC939DCE249B3EF97D2FE363630C75D8F681B202AEC4617A
            D3DF1ED5D5FD65612433F51F5F066ED0856365553DED1AF3B557135E7F57C935
            984F0C70E0E68B77E2A689DAF3EFE8721DF158A136ADE73530ACCA4F483A797A
            BC0AB182B324FB61D108A94BB2C8E3FBB96ADAB760D7F4681D4F42A3DE394DF4
            AE56EDE76372BB190B07A7C8EE0A6D709E02FCE1CDF7E2ECC03404CD28342F61
            9172FE9CE98583FF8E4F1232EEF28183C3FE3B1B4C6FAD733BB5FCBC2EC22005
            C58EF1837D1683B2C6F34A26C1B2EFFA886B423861285C97FFFFFFFFFFFFFFFF
            """),
    FFDHE_3072(
            2,
            275,
            """
            FFFFFFFFFFFFFFFFADF85458A2BB4A9AAFDC5620273D3CF1D8B9C583CE2D3695
            A9E13641146433FBCC939DCE249B3EF97D2FE363630C75D8F681B202AEC4617A
            D3DF1ED5D5FD65612433F51F5F066ED0856365553DED1AF3B557135E7F57C935
            984F0C70E0E68B77E2A689DAF3EFE8721DF158A136ADE73530ACCA4F483A797A
            BC0AB182B324FB61D108A94BB2C8E3FBB96ADAB760D7F4681D4F42A3DE394DF4
            AE56EDE76372BB190B07A7C8EE0A6D709E02FCE1CDF7E2ECC03404CD28342F61
            9172FE9CE98583FF8E4F1232EEF28183C3FE3B1B4C6FAD733BB5FCBC2EC22005
            C58EF1837D1683B2C6F34A26C1B2EFFA886B4238611FCFDCDE355B3B6519035B
            BC34F4DEF99C023861B46FC9D6E6C9077AD91D2691F7F7EE598CB0FAC186D91C
            AEFE130985139270B4130C93BC437944F4FD4452E2D74DD364F2E21E71F54BFF
            5CAE82AB9C9DF69EE86D2BC522363A0DABC521979B0DEADA1DBF9A42D5C4484E
            0ABCD06BFA53DDEF3C1B20EE3FD59D7C25E41D2B66C62E37FFFFFFFFFFFFFFFF
            """);

    /** The identifier of the null group, with which no key is exchanged. */
    static final int NULL_ID = 0;

    private final int id;
    private final int bytes;
    private final int exponentBits;
    private final BigInteger prime;

    DhGroup(int id, int exponentBits, String hexadecimalPrime) {
        this.id = id;
        this.exponentBits = exponentBits;
        this.prime = new BigInteger(hexadecimalPrime.replace("\n", ""), 16);
        this.bytes = prime.bitLength() / Byte.SIZE;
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
