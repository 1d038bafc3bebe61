package io.ashlar.metadata.model.replication;

import java.util.Locale;

/** The role of one cluster in a replication group. Only a primary admits clients. */
public enum GroupRole {
    PRIMARY,
    /** It was the primary, and offers a final point. */
    DEMOTED,
    REPLICA,
    /** It is a replica, and a runner is making it the primary. */
    PROMOTING;

    /** Whether the other cluster can request points from it. */
    public boolean offers() {
        return this == PRIMARY || this == DEMOTED;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
