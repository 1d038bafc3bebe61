package io.ashlar.common.crypt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Seals small secrets. The result is the Base64 form of a random 12-byte nonce and the AES-GCM
 * ciphertext.
 */
final class Gcm {

    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private Gcm() {}

    /** Encrypts a secret, and authenticates it together with its subject. */
    static String seal(SecretKeySpec key, String subject, byte[] plain) {
        byte[] sealed = new byte[NONCE_BYTES + plain.length + TAG_BITS / Byte.SIZE];
        new SecureRandom().nextBytes(sealed); // all but the nonce is overwritten
        try {
            cipher(Cipher.ENCRYPT_MODE, key, subject, sealed)
                    .doFinal(plain, 0, plain.length, sealed, NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no AES-256-GCM", e);
        }
        return Base64.getEncoder().encodeToString(sealed);
    }

    /** Decrypts a secret; empty if it is damaged, or has another key or subject. */
    static Optional<byte[]> unseal(SecretKeySpec key, String subject, String text) {
        try {
            byte[] sealed = Base64.getDecoder().decode(text);
            return Optional.of(
                    cipher(Cipher.DECRYPT_MODE, key, subject, sealed)
                            .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES));
        } catch (GeneralSecurityException | IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private static Cipher cipher(int mode, SecretKeySpec key, String subject, byte[] sealed)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, sealed, 0, NONCE_BYTES));
        cipher.updateAAD(subject.getBytes(UTF_8));
        return cipher;
    }
}
