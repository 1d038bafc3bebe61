package io.ashlar.common.crypt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;
import java.util.UUID;

/**
 * A volume key that is encrypted with a master key, and is therefore safe to store anywhere.
 *
 * @param id the id of the volume key, which does not change when the key is rewrapped
 * @param master the master key that unwraps it
 * @param sealed the encrypted key in Base64, authenticated together with {@code id}; or the salt of
 *     a {@linkplain #derived derived} key
 */
public record WrappedKey(UUID id, MasterId master, String sealed) {

    private static final int MAX_LENGTH = 512;
    private static final String DERIVED = "hkdf:";

    /** Checks the bounds. */
    public WrappedKey {
        if (sealed.isEmpty() || sealed.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("not a valid wrapped key");
        }
    }

    /**
     * Returns a new volume key that is derived from the master key and a salt, so that its creator
     * needs no secret. Rewrapping stores it like any other key, and drops the salt.
     *
     * @param seed a text that is unique and cannot be guessed
     */
    public static WrappedKey derived(MasterId master, String seed) {
        String sealed = DERIVED + Sha256.ofText(seed);
        return new WrappedKey(idOf(sealed), master, sealed);
    }

    /** Returns the salt of a derived key. The id is its hash, so a damaged salt gives no key. */
    Optional<String> salt() {
        return Optional.of(sealed)
                .filter(text -> text.startsWith(DERIVED) && idOf(text).equals(id));
    }

    private static UUID idOf(String salt) {
        return UUID.nameUUIDFromBytes(salt.getBytes(UTF_8));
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
