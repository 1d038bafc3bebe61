package io.ashlar.metadata.model;

import java.util.UUID;

/** The key of a token's receipt or operation. Ids sort as unsigned numbers, as they are stored. */
public record TokenKey(long token, UUID id) {

    /** Returns the lowest key of a token. */
    public static TokenKey first(long token) {
        return new TokenKey(token, new UUID(0, 0));
    }

    /** Returns the highest key of a token. */
    public static TokenKey last(long token) {
        return new TokenKey(token, new UUID(-1, -1));
    }
}
