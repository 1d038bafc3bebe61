package io.ashlar.metadata.model;

import io.ashlar.common.config.ShellWord;
import java.util.Optional;

/**
 * The values that a schedule or a restore records in place of the path of a key file: {@code
 * store:NAME} for a registered store, and {@code kit:PATH} for a recovery kit. A process of an
 * earlier release finds no such file and fails, so it never works without the key.
 */
public final class StoreReference {
    private static final String STORE = "store:";
    private static final String KIT = "kit:";

    private StoreReference() {}

    public static String toStore(String name) {
        return STORE + name;
    }

    public static String toKit(String path) {
        return KIT + path;
    }

    /** Returns the name of the registered store, if the value refers to one. */
    public static Optional<String> name(String keyFile) {
        return after(STORE, keyFile);
    }

    /** Returns the path of the recovery kit, if the value refers to one. */
    public static Optional<String> kit(String keyFile) {
        return after(KIT, keyFile);
    }

    public static boolean isReference(String keyFile) {
        return keyFile.startsWith(STORE) || keyFile.startsWith(KIT);
    }

    /** Returns the options with which a backup command opens the store. */
    public static String options(String location, String keyFile) {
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
