package io.ashlar.common.crypt;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The master keys most recently loaded from a file. Each line has a name and a 32-byte key, in
 * hexadecimal or Base64. The first key wraps the keys of new volumes. Thread-safe.
 *
 * <pre>
 * # name  key
 * 2027    6f1c...
 * 2026    a09b...
 * </pre>
 */
public final class MasterKeys implements Reloadable {

    /** An empty set of keys, with which no encrypted volume can be used. */
    public static final MasterKeys NONE = new MasterKeys(Optional.empty(), Map.of());

    private static final Duration SCRIPT_TIME = Duration.ofSeconds(30);
    private static final int KEY_BYTES = 32;
    private static final int PRINT_BYTES = 8;
    private static final Pattern COMMENT = Pattern.compile("#.*");
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final Pattern HEXADECIMAL = Pattern.compile("[0-9A-Fa-f]{64}");

    private final Optional<Path> path;
    private volatile Map<MasterId, SecretKeySpec> keys;

    private MasterKeys(Optional<Path> path, Map<MasterId, SecretKeySpec> keys) {
        this.path = path;
        this.keys = keys;
    }

    /**
     * Loads the keys from a file, or from the output of a script.
     *
     * @throws StorageException {@code INVALID}, naming the file and, where it applies, the line
     */
    public static MasterKeys open(Path path) {
        return new MasterKeys(Optional.of(path), read(path));
    }

    private static Map<MasterId, SecretKeySpec> read(Path path) {
        TextFile file = KeySource.read(path, SCRIPT_TIME);
        Map<MasterId, SecretKeySpec> keys = new LinkedHashMap<>();
        Set<String> names = new HashSet<>();
        for (int i = 0; i < file.lines().size(); i++) {
            String line = COMMENT.matcher(file.lines().get(i)).replaceFirst("").strip();
            if (!line.isEmpty()) {
                String[] words = SPACES.split(line, 2);
                // Never quote the line: it could leak a key into a log.
                if (words.length < 2 || !MasterId.isName(words[0])) {
                    throw file.wrong(
                            i + 1, "is not 'NAME KEY', the name of letters, digits, '.', '_', '-'");
                }
                if (!names.add(words[0])) {
                    throw file.wrong(i + 1, "names '" + words[0] + "' again");
                }
                SecretKeySpec key = key(file, i + 1, SPACES.matcher(words[1]).replaceAll(""));
                keys.put(new MasterId(words[0], print(key)), key);
            }
        }
        if (keys.isEmpty()) {
            throw StorageException.invalid(path + " has no key");
        }
        return keys;
    }

    private static SecretKeySpec key(TextFile file, int number, String text) {
        byte[] bytes;
        try {
            bytes =
                    HEXADECIMAL.matcher(text).matches()
                            ? HexFormat.of().parseHex(text)
                            : Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            bytes = new byte[0]; // not rethrown: its message quotes part of the key
        }
        if (bytes.length != KEY_BYTES) {
            throw file.wrong(
                    number,
                    "has no key of 32 bytes after the name; 'openssl rand -hex 32' generates one");
        }
        return new SecretKeySpec(bytes, "AES");
    }

    /** Computes a fingerprint, which reveals nothing about a random key. */
    private static String print(SecretKeySpec key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(key);
            byte[] all = mac.doFinal("ashlar master key".getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(all, 0, PRINT_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime has no HMAC-SHA-256", e);
        }
    }

    /**
     * Wraps a volume key with the first master key.
     *
     * @throws StorageException {@code LOCKED} if there is no master key
     */
    public WrappedKey wrap(VolumeKey key) {
        Map.Entry<MasterId, SecretKeySpec> master = first();
        String sealed = Gcm.seal(master.getValue(), key.id().toString(), key.secret());
        return new WrappedKey(key.id(), master.getKey(), sealed);
    }

    /** Returns the ids of all loaded keys. */
    public Set<MasterId> ids() {
        return Set.copyOf(keys.keySet());
    }

    /** Returns the id of the key that wraps new volume keys. */
    public MasterId current() {
        return first().getKey();
    }

    private Map.Entry<MasterId, SecretKeySpec> first() {
        return keys.entrySet().stream()
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.LOCKED, "a master key is needed: --master-key FILE"));
    }

    /**
     * Unwraps a volume key.
     *
     * @param subject a description of the key's owner, for error messages
     * @throws StorageException {@code LOCKED} if the master key is missing or different, or the
     *     wrapped key is damaged
     */
    public VolumeKey unwrap(WrappedKey wrapped, String subject) {
        String name = wrapped.master().name();
        Map<MasterId, SecretKeySpec> now = keys;
        SecretKeySpec master = byPrint(now, wrapped.master().print());
        if (master == null) {
            boolean other = now.keySet().stream().anyMatch(id -> id.name().equals(name));
            throw new StorageException(
                    ErrorCode.LOCKED,
                    (other
                                    ? "%s is encrypted, and master key '%s' %s differs from the key that"
                                            + " wrapped its volume key"
                                    : "%s is encrypted, and master key '%s' is not %s")
                            .formatted(subject, name, where()));
        }
        Optional<byte[]> secret = Gcm.unseal(master, wrapped.id().toString(), wrapped.sealed());
        if (secret.isEmpty()) {
            throw new StorageException(
                    ErrorCode.LOCKED,
                    "%s is encrypted, and its wrapped key is damaged: master key '%s' does not open it"
                            .formatted(subject, name));
        }
        return new VolumeKey(wrapped.id(), secret.get());
    }

    /** Looks up a master key by its fingerprint, so that a renamed key is still found. */
    private static @Nullable SecretKeySpec byPrint(
            Map<MasterId, SecretKeySpec> keys, String print) {
        return keys.entrySet().stream()
                .filter(key -> key.getKey().print().equals(print))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    private String where() {
        return path.map(file -> "in " + file).orElse("here: --master-key FILE");
    }

    @Override
    public String toString() {
        return path.map(Path::toString).orElse("no master keys");
    }

    @Override
    public String readAgain() {
        if (path.isPresent()) {
            keys = read(path.get());
        }
        return "%s master key%s of %s".formatted(keys.size(), keys.size() == 1 ? "" : "s", this);
    }
}
