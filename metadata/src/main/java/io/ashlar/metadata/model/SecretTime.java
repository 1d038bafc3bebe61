package io.ashlar.metadata.model;

import java.util.Optional;

/**
 * When a secret was last set, or a member was removed.
 *
 * @param name the subject of a {@link SealedSecret}, the name of a key in the list of machines, or
 *     a result of the methods here
 */
public record SecretTime(String name, long atMillis) {
    private static final String REMOVED = "removed/";

    /** Returns the name for the creation of a join token. */
    public static String ofJoinToken(JoinTokenRow token) {
        return "join-token/" + token.id();
    }

    /** Returns the name for the removal of a member. */
    public static String ofRemoval(String member) {
        return REMOVED + member;
    }

    /** Returns the member whose removal this is. */
    public Optional<String> removedMember() {
        return name.startsWith(REMOVED)
                ? Optional.of(name.substring(REMOVED.length()))
                : Optional.empty();
    }
}
