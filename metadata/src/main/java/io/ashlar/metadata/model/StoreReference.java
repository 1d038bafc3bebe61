package io.ashlar.metadata.model;

import io.ashlar.common.config.ShellWord;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The values that a schedule or a restore records in place of the path of a key file: {@code
 * store:NAME} for a registered store, and {@code kit:PATH} for a recovery kit. A process of an
 * earlier release finds no such file and fails, so it never works without the key. If a restore
 * reads the earlier versions in a bucket, {@code as-of:TIME,} precedes the value or path.
 */
public final class StoreReference {
    private static final String STORE = "store:";
    private static final String KIT = "kit:";
    private static final String AS_OF = "as-of:";
    private static final Pattern TIMED = Pattern.compile(AS_OF + "(\\d{4}-[-\\d]+T[:.\\d]+Z),");

    private StoreReference() {}

    public static String toStore(String name) {
        return STORE + name;
    }

    public static String toKit(String path) {
        return KIT + path;
    }

    /** Adds the time, in ISO 8601 form, as of which the store is read. */
    public static String asOf(String time, String keyFile) {
        return AS_OF + time + "," + keyFile;
    }

    /** Returns the time as of which the store is read, if the value has one. */
    public static Optional<String> time(String keyFile) {
        Matcher timed = TIMED.matcher(keyFile);
        return timed.lookingAt() ? Optional.of(timed.group(1)) : Optional.empty();
    }

    public static String withoutTime(String keyFile) {
        Matcher timed = TIMED.matcher(keyFile);
        return timed.lookingAt() ? keyFile.substring(timed.end()) : keyFile;
    }

    /** Returns the name of the registered store, if the value refers to one. */
    public static Optional<String> name(String keyFile) {
        return after(STORE, withoutTime(keyFile));
    }

    /** Returns the path of the recovery kit, if the value refers to one. */
    public static Optional<String> kit(String keyFile) {
        return after(KIT, withoutTime(keyFile));
    }

    public static boolean isReference(String keyFile) {
        return keyFile.startsWith(STORE) || keyFile.startsWith(KIT) || keyFile.startsWith(AS_OF);
    }

    /** Returns the options with which a backup command opens the store. */
    public static String options(String location, String keyFile) {
        if (time(keyFile).isPresent()) {
            return options(location, withoutTime(keyFile))
                    + " --as-of "
                    + time(keyFile).orElseThrow();
        }
        return name(keyFile)
                .map(name -> "--store " + ShellWord.of(name))
                .or(() -> kit(keyFile).map(path -> "--kit " + ShellWord.of(path)))
                .orElse(
                        "--store "
                                + ShellWord.of(location)
                                + (keyFile.isEmpty() ? "" : " --key " + ShellWord.of(keyFile)));
    }

    private static Optional<String> after(String prefix, String text) {
        return text.startsWith(prefix)
                ? Optional.of(text.substring(prefix.length()))
                : Optional.empty();
    }
}
