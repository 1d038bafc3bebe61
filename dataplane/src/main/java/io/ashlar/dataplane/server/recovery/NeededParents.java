package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.shard.HostedMirror;
import io.ashlar.metadata.api.Answer;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The snapshots from which some out-of-date mirrors inherit blocks, according to their labels. The
 * tables may have removed such a snapshot after a flatten that the mirror lacks. It is then the
 * only source of those blocks for {@code device export}.
 */
final class NeededParents {

    private final Map<VolumeId, Set<SnapshotId>> snapshots = new HashMap<>();
    private final Map<VolumeId, List<HostedMirror>> byVolume;

    /** Follows each clone to all its ancestors among the hosted mirrors. */
    NeededParents(Collection<HostedMirror> clones, Collection<HostedMirror> hosted) {
        byVolume = hosted.stream().collect(Collectors.groupingBy(m -> m.label().volume()));
        clones.forEach(clone -> addParent(clone, Long.MAX_VALUE));
    }

    private void addParent(HostedMirror mirror, long ofSnapshot) {
        mirror.label()
                .lineage()
                .flatMap(lineage -> lineage.originOf(ofSnapshot))
                .filter(origin ->
                        snapshots
                                .computeIfAbsent(origin.volume(), _ -> new HashSet<>())
                                .add(origin.snapshot()))
                .ifPresent(origin ->
                        byVolume.getOrDefault(origin.volume(), List.of())
                                .forEach(parent -> addParent(parent, origin.snapshot().value())));
    }

    /** Whether a volume has a needed snapshot. */
    boolean has(VolumeId volume) {
        return snapshots.containsKey(volume);
    }

    /** Whether a listing shows that the tables have removed a needed snapshot. */
    boolean anyRemovedIn(Answer.MirrorsOn listing) {
        return snapshots.entrySet().stream()
                .filter(needed -> byVolume.containsKey(needed.getKey()))
                .anyMatch(needed -> {
                    Set<SnapshotId> ended = listing.ended().getOrDefault(needed.getKey(), Set.of());
                    Set<SnapshotId> listed =
                            listing.snapshots().getOrDefault(needed.getKey(), Set.of());
                    return !Collections.disjoint(ended, needed.getValue())
                            || (listing.knownSnapshots().any()
                                    && !listed.containsAll(needed.getValue()));
                });
    }

    /** Returns the listing with the needed snapshots added to it. */
    Answer.MirrorsOn addedTo(Answer.MirrorsOn listing) {
        Map<VolumeId, Set<SnapshotId>> all = copy(listing.snapshots());
        snapshots.forEach(
                (volume, ids) -> all.computeIfAbsent(volume, _ -> new HashSet<>()).addAll(ids));
        return new Answer.MirrorsOn(
                listing.mirrors(),
                listing.knownMirrors(),
                all,
                listing.knownSnapshots(),
                listing.snapshotsEnded(),
                listing.mirrorsGone(),
                listing.ended());
    }

    /** Returns the given snapshots without the needed ones. */
    Map<VolumeId, Set<SnapshotId>> removedFrom(Map<VolumeId, Set<SnapshotId>> others) {
        Map<VolumeId, Set<SnapshotId>> rest = copy(others);
        rest.forEach((volume, ids) -> ids.removeAll(snapshots.getOrDefault(volume, Set.of())));
        return rest;
    }

    private static Map<VolumeId, Set<SnapshotId>> copy(Map<VolumeId, Set<SnapshotId>> original) {
        Map<VolumeId, Set<SnapshotId>> copy = new HashMap<>();
        original.forEach((volume, ids) -> copy.put(volume, new HashSet<>(ids)));
        return copy;
    }
}
