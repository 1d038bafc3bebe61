package io.ashlar.common.crypt;

import java.util.UUID;

/**
 * A volume's key as it may be kept anywhere: only who has the master key can use it.
 *
 * @param id of the key inside: it stays when the key is wrapped anew
 * @param master which key has to open it
 * @param sealed the key, encrypted and authenticated together with {@code id}; in base 64
 */
public record WrappedKey(UUID id, MasterId master, String sealed) {

    private static final int MAX_LENGTH = 512;

    /** Checks the bounds. */
    public WrappedKey {
        if (sealed.isEmpty() || sealed.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("not a valid wrapped key");
        }
    }

    /**
     * Reads what {@link #toString} writes.
     *
     * @throws IllegalArgumentException if it is something else
     */
    public static WrappedKey parse(String text) {
        String[] words = text.split(" ", 3);
        if (words.length < 3) {
            throw new IllegalArgumentException("not a valid wrapped key");
        }
        return new WrappedKey(UUID.fromString(words[0]), MasterId.parse(words[1]), words[2]);
    }

    @Override
    public String toString() {
        return id + " " + master + " " + sealed;
    }
}
