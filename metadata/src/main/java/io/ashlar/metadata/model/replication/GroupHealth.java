package io.ashlar.metadata.model.replication;

import java.util.List;
import java.util.Optional;

/**
 * What the health model says about the data of a replication group on this cluster.
 *
 * @param lost the first {@link #MAX_LOST} ranges that no reachable mirror can read, in the volumes
 *     or in a replica's newest point. They may overlap, and each has at most 1 MiB
 * @param outage why a volume of a replica is unavailable; empty if none is
 * @param unreported whether the leader lacks a report from a live server, so that {@code lost} may
 *     be incomplete
 */
public record GroupHealth(List<LostRange> lost, String outage, boolean unreported) {

    public static final int MAX_LOST = 1024;

    /** Copies the list. */
    public GroupHealth {
        lost = List.copyOf(lost);
    }

    /** Says why a client could not read all of the group, if that is known. */
    public Optional<String> defect() {
        return Optional.of(
                        lost.isEmpty() ? outage : "it has blocks that no reachable mirror can read")
                .filter(text -> !text.isEmpty());
    }
}
