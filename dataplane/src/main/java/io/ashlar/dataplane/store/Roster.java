package io.ashlar.dataplane.store;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.model.EpochStart;
import java.util.List;

/**
 * The in-sync set of an extent, as one of the extent's mirrors last learned and stored it.
 *
 * @param setVersion the version of the in-sync set
 * @param inSync the mirrors in the in-sync set
 * @param history the extent's epochs, each with the sequence number at which it started
 */
public record Roster(long setVersion, List<MirrorId> inSync, List<EpochStart> history) {

    /** The value before the first activation. */
    public static final Roster NONE = new Roster(0, List.of(), List.of());

    /** Copies the lists. */
    public Roster {
        inSync = List.copyOf(inSync);
        history = List.copyOf(history);
    }
}
