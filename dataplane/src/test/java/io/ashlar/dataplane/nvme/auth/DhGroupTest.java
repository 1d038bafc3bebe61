package io.ashlar.dataplane.nvme.auth;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.crypt.Sha256;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the primes and the encoding of values. */
class DhGroupTest {

    /** The digests are of the primes of {@code openssl genpkey -genparam -algorithm DH}. */
    @Test
    void hasThePrimesOfRfc7919() {
        assertEquals(
                List.of(
                        "9cd3b7f336872f46c09428d1bbc19877a4d440512cda8d1c1cf0cd6e33698966",
                        "0eaf67db3a839156d5013494a5318a772b5697d270d721f37f092efc69ea5a17"),
                Stream.of(DhGroup.values())
                        .map(group -> Sha256.hex(ChapHost.fixed(group.prime(), group.bytes())))
                        .toList());
    }

    @Test
    void keepsTheLeadingZerosOfASharedSecret() {
        byte[] expected = new byte[256];
        expected[255] = 9;
        assertArrayEquals(
                expected,
                DhGroup.FFDHE_2048.sharedSecret(BigInteger.TWO, new byte[] {3}).orElseThrow());
    }
}
