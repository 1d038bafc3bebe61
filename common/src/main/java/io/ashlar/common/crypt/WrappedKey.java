package io.ashlar.common.crypt;

import java.util.UUID;

/**
 * A volume key that is encrypted with a master key, and is therefore safe to store anywhere.
 *
 * @param id the id of the volume key, which does not change when the key is rewrapped
 * @param master the master key that unwraps it
 * @param sealed the encrypted key in Base64, authenticated together with {@code id}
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
     * Parses the output of {@link #toString}.
     *
     * @throws IllegalArgumentException if the text is malformed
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
