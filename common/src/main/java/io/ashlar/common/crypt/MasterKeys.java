package io.ashlar.common.crypt;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    public static final MasterKeys NONE = of(List.of());

    private static final Duration SCRIPT_TIME = Duration.ofSeconds(30);

    private static final Pattern COMMENT = Pattern.compile("#.*");
    private static final Pattern SPACES = Pattern.compile("\\s+");
    private static final Pattern HEXADECIMAL = Pattern.compile("[0-9A-Fa-f]{64}");

    private final Optional<Path> path;
    private final AtomicReference<List<MasterKey>> keys;
    private final Supplier<List<MasterKey>> others;

    private MasterKeys(
            Optional<Path> path,
            AtomicReference<List<MasterKey>> keys,
            Supplier<List<MasterKey>> others) {
        this.path = path;
        this.keys = keys;
        this.others = others;
    }

    /** Returns keys that come from no file. */
    public static MasterKeys of(List<MasterKey> keys) {
        return new MasterKeys(Optional.empty(), new AtomicReference<>(List.copyOf(keys)), List::of);
    }

    /** Returns a view that has further keys after those of the file, and follows its reloads. */
    public MasterKeys and(Supplier<List<MasterKey>> more) {
        return new MasterKeys(path, keys, more);
    }

    /**
     * Loads the keys from a file, or from the output of a script.
     *
     * @throws StorageException {@code INVALID}, naming the file and, where it applies, the line
     */
    public static MasterKeys open(Path path) {
        return new MasterKeys(Optional.of(path), new AtomicReference<>(read(path)), List::of);
    }

    private static List<MasterKey> read(Path path) {
        TextFile file = KeySource.read(path, SCRIPT_TIME);
        List<MasterKey> keys = new ArrayList<>();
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
                byte[] key = key(file, i + 1, SPACES.matcher(words[1]).replaceAll(""));
                keys.add(new MasterKey(words[0], key));
            }
        }
        if (keys.isEmpty()) {
            throw StorageException.invalid(path + " has no key");
        }
        return keys;
    }

    private static byte[] key(TextFile file, int number, String text) {
        byte[] bytes;
        try {
            bytes =
                    HEXADECIMAL.matcher(text).matches()
                            ? HexFormat.of().parseHex(text)
                            : Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            bytes = new byte[0]; // not rethrown: its message quotes part of the key
        }
        if (bytes.length != MasterKey.BYTES) {
            throw file.wrong(
                    number,
                    "has no key of 32 bytes after the name; 'openssl rand -hex 32' generates one");
        }
        return bytes;
    }

    /**
     * Wraps a volume key with the first master key.
     *
     * @throws StorageException {@code LOCKED} if there is no master key
     */
    public WrappedKey wrap(VolumeKey key) {
        return first().wrap(key);
    }

    /** Returns all loaded keys, in order. */
    public List<MasterKey> all() {
        return Stream.concat(keys.get().stream(), others.get().stream()).toList();
    }

    /** Returns the ids of all loaded keys. */
    public Set<MasterId> ids() {
        return all().stream().map(MasterKey::id).collect(Collectors.toUnmodifiableSet());
    }

    /** Looks up a master key by its fingerprint, so that a renamed key is still found. */
    public Optional<MasterKey> find(MasterId id) {
        return all().stream().filter(key -> key.id().sameKey(id)).findFirst();
    }

    /** Returns the id of the key that wraps new volume keys. */
    public MasterId current() {
        return first().id();
    }

    private MasterKey first() {
        return all().stream()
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
        Optional<MasterKey> master = find(wrapped.master());
        if (master.isEmpty()) {
            boolean other = ids().stream().anyMatch(id -> id.name().equals(name));
            throw new StorageException(
                    ErrorCode.LOCKED,
                    (other
                                    ? "%s is encrypted, and master key '%s' %s differs from the key that"
                                            + " wrapped its volume key"
                                    : "%s is encrypted, and master key '%s' is not %s")
                            .formatted(subject, name, where()));
        }
        return master.get()
                .unwrap(wrapped)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.LOCKED,
                                "%s is encrypted, and its wrapped key is damaged: master key '%s' does not open it"
                                        .formatted(subject, name)));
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
        path.ifPresent(file -> keys.set(read(file)));
        int count = keys.get().size();
        return "%s master key%s of %s".formatted(count, count == 1 ? "" : "s", this);
    }
}
