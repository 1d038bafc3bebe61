package io.ashlar.common.id;

import java.util.regex.Pattern;

/**
 * The name of a server. The operator chooses it; it is unique in the cluster and never changes.
 *
 * @param name a name of 1 to 63 characters from {@code a-z 0-9 -}, beginning with a letter
 */
public record ServerId(String name) implements Comparable<ServerId> {

    private static final Pattern VALID = Pattern.compile("[a-z][a-z0-9-]{0,62}");

    /** Checks the form of the name. */
    public ServerId {
        if (!VALID.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "server name '"
                            + name
                            + "' must be 1 to 63 of a-z, 0-9 and '-', beginning with a letter");
        }
    }

    @Override
    public int compareTo(ServerId other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name;
    }
}
