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
 * do not reveal them. The first key of its file seals. The others only unseal, for example the rows
 * of an export from before a replacement. Thread-safe.
 */
public final class SealingKey {
    /** The name of the key's file in the TLS directory. */
    public static final String FILE = "sealing.key";

    /** Begins the subject of an NVMe host's key, which both the servers and the tables know. */
    public static final String HOST_KEY_SUBJECT = "the key of NVMe host ";

    private static final int KEY_BYTES = 32;
    private static final Duration SCRIPT_TIMEOUT = Duration.ofSeconds(30);

    private final Path file;
    private final List<String> keys;

    private SealingKey(Path file, List<String> keys) {
        this.file = file;
        this.keys = keys;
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
        List<String> keys = keysIn(KeySource.read(file, SCRIPT_TIMEOUT).lines());
        if (keys.isEmpty() || !keys.stream().allMatch(key -> key.matches("[A-Za-z0-9+/]{43}=?"))) {
            throw StorageException.invalid(
                    file
                            + " must have one or more lines, each with a key from 'openssl rand -base64 32'");
        }
        return Optional.of(new SealingKey(file, keys));
    }

    /** Returns the lines of a file that hold keys. */
    public static List<String> keysIn(List<String> lines) {
        return lines.stream()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    /** Identifies the key on a line, without revealing it. */
    public static String fingerprint(String key) {
        return Sha256.ofText("ashlar sealing key " + key.strip().replace("=", ""));
    }

    /** Identifies the key that seals. */
    public String fingerprint() {
        return fingerprint(keys.getFirst());
    }

    private static SecretKeySpec decode(String key) {
        return new SecretKeySpec(Base64.getDecoder().decode(key), "AES");
    }

    /** Whether a secret is encrypted with the key that seals. */
    public boolean isCurrent(String subject, String text) {
        return Gcm.unseal(decode(keys.getFirst()), subject, text).isPresent();
    }

    /**
     * Encrypts a secret.
     *
     * @param subject what the secret is, such as "the key of store main". Unsealing needs the same
     *     text
     */
    public String seal(String subject, String secret) {
        return Gcm.seal(decode(keys.getFirst()), subject, secret.getBytes(UTF_8));
    }

    /**
     * Decrypts a secret.
     *
     * @throws StorageException {@code INVALID} if it is damaged, or has another key or subject
     */
    public String unseal(String subject, String text) {
        String failure =
                "%s does not decrypt %s: all machines need the same file".formatted(file, subject);
        return keys.stream()
                .flatMap(key -> Gcm.unseal(decode(key), subject, text).stream())
                .findFirst()
                .map(secret -> new String(secret, UTF_8))
                .orElseThrow(() -> StorageException.invalid(failure));
    }
}
