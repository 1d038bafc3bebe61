package io.ashlar.common.crypt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The key that encrypts the secrets in the mapping tables, so that the Raft log and table exports
 * do not reveal them. A sealed secret is the Base64 form of a random 12-byte nonce and the
 * AES-256-GCM ciphertext. Thread-safe.
 */
public final class SealingKey {
    /** The name of the key's file in the TLS directory. */
    public static final String FILE = "sealing.key";

    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;
    private static final Duration SCRIPT_TIMEOUT = Duration.ofSeconds(30);
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path file;
    private final SecretKeySpec key;

    private SealingKey(Path file, byte[] key) {
        this.file = file;
        this.key = new SecretKeySpec(key, "AES");
    }

    /** Returns the content of a file with a new key. */
    public static String generate() {
        byte[] key = new byte[KEY_BYTES];
        RANDOM.nextBytes(key);
        return Base64.getEncoder().encodeToString(key) + "\n";
    }

    /**
     * Reads the key of a TLS directory, if it has one.
     *
     * @throws StorageException {@code INVALID} if the file is unusable
     */
    public static Optional<SealingKey> in(Path directory) {
        Path file = directory.resolve(FILE);
        if (Files.notExists(file)) {
            return Optional.empty();
        }
        List<String> lines =
                KeySource.read(file, SCRIPT_TIMEOUT).lines().stream()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList();
        if (lines.size() != 1 || !lines.getFirst().matches("[A-Za-z0-9+/]{43}=?")) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    file + " must have one line with a key from 'openssl rand -base64 32'");
        }
        return Optional.of(new SealingKey(file, Base64.getDecoder().decode(lines.getFirst())));
    }

    /**
     * Encrypts a secret.
     *
     * @param subject what the secret is, such as "the key of store main". Unsealing needs the same
     *     text
     */
    public String seal(String subject, String secret) {
        byte[] plain = secret.getBytes(UTF_8);
        byte[] sealed = new byte[NONCE_BYTES + plain.length + TAG_BITS / Byte.SIZE];
        RANDOM.nextBytes(sealed); // all but the nonce is overwritten
        try {
            cipher(Cipher.ENCRYPT_MODE, subject, sealed)
                    .doFinal(plain, 0, plain.length, sealed, NONCE_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("AES-GCM is unavailable", e);
        }
        return Base64.getEncoder().encodeToString(sealed);
    }

    /**
     * Decrypts a secret.
     *
     * @throws StorageException {@code INVALID} if it is damaged, or has another key or subject
     */
    public String unseal(String subject, String text) {
        try {
            byte[] sealed = Base64.getDecoder().decode(text);
            return new String(
                    cipher(Cipher.DECRYPT_MODE, subject, sealed)
                            .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES),
                    UTF_8);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s does not decrypt %s: all machines need the same file"
                            .formatted(file, subject),
                    e);
        }
    }

    private Cipher cipher(int mode, String subject, byte[] sealed) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, new GCMParameterSpec(TAG_BITS, sealed, 0, NONCE_BYTES));
        cipher.updateAAD(subject.getBytes(UTF_8));
        return cipher;
    }
}
