package io.ashlar.common.crypt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;

/**
 * The key that encrypts the secrets in the mapping tables, so that the Raft log and table exports
 * do not reveal them. Thread-safe.
 */
public final class SealingKey {
    /** The name of the key's file in the TLS directory. */
    public static final String FILE = "sealing.key";

    private static final int KEY_BYTES = 32;
    private static final Duration SCRIPT_TIMEOUT = Duration.ofSeconds(30);

    private final Path file;
    private final SecretKeySpec key;

    private SealingKey(Path file, byte[] key) {
        this.file = file;
        this.key = new SecretKeySpec(key, "AES");
    }

    /** Returns the content of a file with a new key. */
    public static String generate() {
        byte[] key = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(key);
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
            throw StorageException.invalid(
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
        return Gcm.seal(key, subject, secret.getBytes(UTF_8));
    }

    /**
     * Decrypts a secret.
     *
     * @throws StorageException {@code INVALID} if it is damaged, or has another key or subject
     */
    public String unseal(String subject, String text) {
        String failure =
                "%s does not decrypt %s: all machines need the same file".formatted(file, subject);
        return Gcm.unseal(key, subject, text)
                .map(secret -> new String(secret, UTF_8))
                .orElseThrow(() -> StorageException.invalid(failure));
    }
}
