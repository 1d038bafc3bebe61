package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The master secret of an encrypted backup store. Each encrypted object in the store has its own
 * key, which is derived from this secret with HKDF-SHA256.
 */
public final class BackupKey {

    private static final int LEAST_BYTES = 32;

    private static final int CHECK_BYTES = 16;

    private final SecretKey secret;
    private final Optional<KeyFile> file;

    BackupKey(byte[] secret) {
        this(secret, Optional.empty());
    }

    private BackupKey(byte[] secret, Optional<KeyFile> file) {
        this.secret = new SecretKeySpec(secret, "Generic");
        this.file = file;
    }

    /**
     * Reads a key file: one line of at least 32 characters, as {@code openssl rand -base64 32}
     * prints. If the file has several lines, only the first is used, for compatibility with stores
     * of earlier releases.
     *
     * @throws StorageException {@code INVALID} if the file holds no key
     */
    public static BackupKey read(Path path) {
        KeyFile file = readFile("the key file", path, () -> KeyFile.read(path));
        byte[] secret = file.firstLine().getBytes(StandardCharsets.UTF_8);
        if (secret.length < LEAST_BYTES) {
            file.requireOneLine();
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s is %s: 'openssl rand -base64 32' makes one"
                            .formatted(
                                    path,
                                    secret.length == 0
                                            ? "empty, and holds no key"
                                            : "too short for a key"));
        }
        return new BackupKey(secret, Optional.of(file));
    }

    /** Reads a file with a key, and fails if its file system hangs. */
    static <T> T readFile(String what, Path path, Supplier<T> read) {
        FileRequests requests = new FileRequests(what, path, FileRequests.Limits.DEFAULT);
        // A command's key may come through a pipe from a program that waits for the user.
        boolean limited = SharedStores.inUse() || requests.read(() -> Files.isRegularFile(path));
        return limited ? StoreActivity.current().read(() -> requests.read(read)) : read.get();
    }

    /** Returns a new key, as the line of a key file. */
    public static String generate() {
        byte[] secret = new byte[LEAST_BYTES];
        new SecureRandom().nextBytes(secret);
        return Base64.getEncoder().encodeToString(secret);
    }

    /** Returns the line of a key file whose key is fit for new backups. */
    public static String readText(Path path) {
        BackupKey key = read(path);
        key.requireSecret();
        return new String(key.secret.getEncoded(), StandardCharsets.UTF_8);
    }

    /** Identifies the key of a registered store. */
    String id() {
        return checkValue("_store");
    }

    /** Problems of the key file that do not prevent reading backups. */
    public List<String> warnings() {
        return file.map(KeyFile::warnings).orElse(List.of());
    }

    /**
     * Fails if the key is not secret: other users can read the file, or the line used as the key is
     * a comment or header. Commands that change a store call this method.
     */
    void requireSecret() {
        file.ifPresent(KeyFile::requireSecret);
    }

    /** Fails if the key file has several lines. It is called before a new store is created. */
    void requireOneLine() {
        file.ifPresent(KeyFile::requireOneLine);
    }

    /** Returns the end of the error message about a wrong key, which names the key file. */
    String hint() {
        return file.map(KeyFile::hint).orElse("");
    }

    /** Returns a value that identifies the key without revealing it. */
    String checkValue(String salt) {
        byte[] derived =
                derive(salt.getBytes(StandardCharsets.UTF_8), "ashlar backup key check")
                        .getEncoded();
        return HexFormat.of().formatHex(derived, 0, CHECK_BYTES);
    }

    /** Derives a key for one purpose. */
    SecretKey derive(byte[] salt, String purpose) {
        try {
            return KDF.getInstance("HKDF-SHA256")
                    .deriveKey(
                            "AES",
                            HKDFParameterSpec.ofExtract()
                                    .addIKM(secret)
                                    .addSalt(salt)
                                    .thenExpand(
                                            purpose.getBytes(StandardCharsets.UTF_8), LEAST_BYTES));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a JDK without HKDF", e);
        }
    }
}
