package io.ashlar.common.crypt;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/**
 * AES-256-XTS (IEEE 1619) for data units that consist of whole AES blocks. The JDK has no XTS mode,
 * so this builds on its hardware-accelerated AES. Not thread-safe.
 */
final class Xts {

    private static final int BLOCK = 16;

    /** The reduction of x^128 in GF(2^128): x^7 + x^2 + x + 1. */
    private static final long CARRY = 0x87;

    private static final VarHandle WORDS =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final Cipher encrypting;
    private final Cipher decrypting;
    private final Cipher tweakCipher;
    private final byte[] unitNumber = new byte[BLOCK];
    private final byte[] tweak = new byte[BLOCK];

    /** Takes the data key, followed by the tweak key. */
    Xts(byte[] keys) {
        encrypting = aes(Cipher.ENCRYPT_MODE, keys, 0);
        decrypting = aes(Cipher.DECRYPT_MODE, keys, 0);
        tweakCipher = aes(Cipher.ENCRYPT_MODE, keys, keys.length / 2);
    }

    private static Cipher aes(int mode, byte[] keys, int from) {
        byte[] key = Arrays.copyOfRange(keys, from, from + keys.length / 2);
        try {
            Cipher cipher = Cipher.getInstance("AES/ECB/NoPadding");
            cipher.init(mode, new SecretKeySpec(key, "AES"));
            return cipher;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no AES-256", e);
        }
    }

    /** Encrypts the data unit with this number, at the same offset in both arrays. */
    void encrypt(long unit, byte[] plain, byte[] sealed, int at, int length) {
        pass(encrypting, unit, plain, sealed, at, length);
    }

    /** Decrypts the data unit with this number. */
    void decrypt(long unit, byte[] sealed, byte[] plain, int at, int length) {
        pass(decrypting, unit, sealed, plain, at, length);
    }

    private void pass(Cipher aes, long unit, byte[] in, byte[] out, int at, int length) {
        WORDS.set(unitNumber, 0, unit);
        try {
            int _ = tweakCipher.doFinal(unitNumber, 0, BLOCK, tweak, 0);
            masked(in, out, at, length);
            int _ = aes.doFinal(out, at, length, out, at);
            masked(out, out, at, length);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES failed for " + length + " bytes", e);
        }
    }

    /** XORs AES block j with the tweak multiplied by x^j. */
    private void masked(byte[] in, byte[] out, int at, int length) {
        long low = (long) WORDS.get(tweak, 0);
        long high = (long) WORDS.get(tweak, Long.BYTES);
        for (int i = at; i < at + length; i += BLOCK) {
            WORDS.set(out, i, (long) WORDS.get(in, i) ^ low);
            WORDS.set(out, i + Long.BYTES, (long) WORDS.get(in, i + Long.BYTES) ^ high);
            long carry = high >> 63 & CARRY;
            high = high << 1 | low >>> 63;
            low = low << 1 ^ carry;
        }
    }
}
