package io.ashlar.metadata.model;

import io.ashlar.common.id.KnownIds;
import java.util.List;
import java.util.stream.Stream;

/**
 * Id ranges that were skipped when a metadata group was started from imported tables. The old group
 * may have allocated these ids after the tables were exported.
 *
 * @param volumes skipped ids of volumes and snapshots
 * @param mirrors skipped ids of mirrors
 */
public record SparedIds(List<KnownIds.Range> volumes, List<KnownIds.Range> mirrors) {

    /** No ids were skipped. */
    public static final SparedIds NONE = new SparedIds(List.of(), List.of());

    /** Copies the lists. */
    public SparedIds {
        volumes = List.copyOf(volumes);
        mirrors = List.copyOf(mirrors);
    }

    /** Returns a copy that also contains the ids between two states of the counters. */
    public SparedIds and(Counters before, Counters after) {
        return new SparedIds(
                and(volumes, before.nextVolume(), after.nextVolume()),
                and(mirrors, before.nextMirror(), after.nextMirror()));
    }

    private static List<KnownIds.Range> and(List<KnownIds.Range> some, long first, long next) {
        return Stream.concat(some.stream(), Stream.of(new KnownIds.Range(first, next))).toList();
    }
}
