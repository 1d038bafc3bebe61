package io.ashlar.ops.tables;

import static java.util.stream.Collectors.joining;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.tables.Inventory.Found;
import io.ashlar.ops.tables.ServerWords.CutWords;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A volume as reconstructed from its mirrors, each of which stores a description of the volume on
 * its device.
 *
 * @param bytes the volume's size
 * @param extentBytes the size of each extent except the last
 * @param extents its extents, in order
 * @param key its encryption key, wrapped by a master key; the mirrors recorded this copy when the
 *     volume last got a new coordinator
 * @param flaws the reasons why it cannot be reconstructed; empty if it can
 */
record FoundVolume(
        long id,
        String name,
        long bytes,
        long extentBytes,
        List<FoundExtent> extents,
        Optional<WrappedKey> key,
        List<String> flaws) {

    /** An extent, its mirrors ordered by id, and its reconstructed in-sync set. */
    record FoundExtent(long id, List<Found> mirrors, InSyncEstimate estimate) {

        /** An estimate of the configured number of mirrors. */
        int wanted() {
            return Math.min(
                    VolumePolicy.MAX_MIRRORS, Math.max(mirrors.size(), estimate.before().size()));
        }

        /** The snapshots that all in-sync mirrors have at the same position. */
        private Map<Long, Position> snapshots() {
            Map<Long, Position> common = new TreeMap<>();
            List<MirrorWords> inSync = estimate.inSync();
            for (CutWords cut : inSync.getFirst().snapshots()) {
                if (inSync.stream().allMatch(mirror -> mirror.snapshots().contains(cut))) {
                    common.put(cut.snapshot(), cut.at());
                }
            }
            return common;
        }
    }

    /**
     * Reconstructs a volume from the mirrors that were found, of which there must be at least one.
     */
    static FoundVolume of(long id, List<Found> mirrors) {
        MirrorWords newest =
                mirrors.stream()
                        .map(Found::mirror)
                        .max(Comparator.comparingLong(MirrorWords::accepted))
                        .orElseThrow();
        // Volumes only grow, and a mirror learns the new size with the next epoch.
        long bytes = mirrors.stream().mapToLong(m -> m.mirror().volumeBytes()).max().orElseThrow();
        long longest =
                mirrors.stream().mapToLong(m -> m.mirror().extentBytes()).max().orElseThrow();
        boolean one = bytes <= longest;
        // The labels of a volume with one extent do not reveal its extent size.
        long extentBytes = one ? Math.max(longest, VolumePolicy.DEFAULT_EXTENT) : longest;
        Map<Integer, Map<Long, List<Found>>> places = new TreeMap<>();
        for (Found found : mirrors) {
            places.computeIfAbsent(found.mirror().index(), _ -> new TreeMap<>())
                    .computeIfAbsent(found.mirror().extent(), _ -> new ArrayList<>())
                    .add(found);
        }
        List<FoundExtent> extents = new ArrayList<>();
        boolean missing = false;
        List<String> flaws = new ArrayList<>();
        int count = (int) Math.ceilDiv(bytes, extentBytes);
        for (int i = 0; i < count; i++) {
            Optional<Map<Long, List<Found>>> there = Optional.ofNullable(places.remove(i));
            if (there.isEmpty()) {
                missing = true;
            } else if (there.get().size() > 1) {
                flaws.add(disagree(i, there.get().values()));
            } else {
                there.get().forEach((extent, of) -> extents.add(extent(extent, of)));
            }
        }
        if (missing) {
            flaws.add("some of its extents are on none of these devices");
        }
        places.forEach((index, there) ->
                flaws.add(
                        "%s has an extent at index %s, beyond the end of the volume"
                                .formatted(there.values().iterator().next().getFirst(), index)));
        // A version without encryption drops the key from the labels of a device that it opens.
        Optional<WrappedKey> key =
                mirrors.stream()
                        .map(Found::mirror)
                        .filter(mirror -> !mirror.key().isEmpty())
                        .max(Comparator.comparingLong(MirrorWords::accepted))
                        .map(mirror -> WrappedKey.parse(mirror.key()));
        if (keys(mirrors) > 1) {
            flaws.add("its devices disagree about its encryption key");
        }
        return new FoundVolume(id, newest.volumeName(), bytes, extentBytes, extents, key, flaws);
    }

    private static long keys(List<Found> mirrors) {
        return mirrors.stream()
                .map(found -> found.mirror().key())
                .filter(key -> !key.isEmpty())
                .map(key -> WrappedKey.parse(key).id())
                .distinct()
                .count();
    }

    private static FoundExtent extent(long id, List<Found> mirrors) {
        List<Found> inOrder =
                mirrors.stream()
                        .sorted(Comparator.comparingLong(found -> found.mirror().id()))
                        .toList();
        return new FoundExtent(
                id, inOrder, InSyncEstimate.of(inOrder.stream().map(Found::mirror).toList()));
    }

    private static String disagree(int index, Collection<List<Found>> extents) {
        return "its devices disagree about which extent is at index %s: %s"
                .formatted(
                        index,
                        extents.stream()
                                .map(List::getFirst)
                                .map(found -> "%s on %s".formatted(found.mirror().extent(), found))
                                .collect(joining(", ")));
    }

    /** The reasons, for each extent, why acknowledged writes may be missing. */
    List<String> doubts() {
        return extents.stream()
                .flatMap(extent ->
                        extent.estimate().doubts().stream()
                                .map(doubt ->
                                        extents.size() == 1
                                                ? doubt
                                                : "extent %s: %s".formatted(extent.id(), doubt)))
                .toList();
    }

    /**
     * The most recent record, in any mirror's label, of whether the volume is a clone and of its
     * parent; empty if no label has such a record.
     */
    Optional<Lineage> lineage() {
        return mirrors()
                .flatMap(found -> found.mirror().lineage().stream())
                .min(Comparator.comparingLong(Lineage::lastSnapshot));
    }

    Stream<Found> mirrors() {
        return extents.stream().flatMap(extent -> extent.mirrors().stream());
    }

    /** The highest epoch that any of its mirrors has accepted. */
    long accepted() {
        return mirrors().mapToLong(found -> found.mirror().accepted()).max().orElse(0);
    }

    /** An estimate of the configured number of mirrors: the most common one among its extents. */
    int wanted() {
        Map<Integer, Integer> votes = new HashMap<>();
        extents.forEach(extent -> votes.merge(extent.wanted(), 1, Integer::sum));
        return votes.entrySet().stream()
                .max(
                        Map.Entry.<Integer, Integer>comparingByValue()
                                .thenComparing(Map.Entry.comparingByKey()))
                .orElseThrow()
                .getKey();
    }

    /**
     * Its snapshots, each with its snapshot point in every extent that existed at the time. A
     * snapshot that is missing from one of those extents was never completed or is lost, and is
     * omitted.
     */
    Map<Long, List<Position>> snapshots() {
        Map<Long, List<Position>> whole = new TreeMap<>();
        Map<Long, Integer> seen = new HashMap<>();
        for (int i = 0; i < extents.size(); i++) {
            int before = i;
            extents.get(i)
                    .snapshots()
                    .forEach((snapshot, at) -> {
                        seen.merge(snapshot, 1, Integer::sum);
                        List<Position> places =
                                whole.computeIfAbsent(snapshot, _ -> new ArrayList<>());
                        if (places.size() == before) {
                            places.add(at);
                        }
                    });
        }
        whole.entrySet()
                .removeIf(cut ->
                        !Integer.valueOf(cut.getValue().size()).equals(seen.get(cut.getKey()))
                                || !coversAll(cut.getValue()));
        return whole;
    }

    /**
     * Whether a snapshot is complete, given its positions in the volume's first extents. It is if
     * the remaining extents were created later. Comparing epochs shows that, because a volume grows
     * only between epochs.
     */
    private boolean coversAll(List<Position> places) {
        if (places.isEmpty() || places.size() == extents.size()) {
            return !places.isEmpty();
        }
        long born =
                extents.get(places.size()).mirrors().stream()
                        .flatMap(found -> found.mirror().history().stream())
                        .mapToLong(Position::epoch)
                        .min()
                        .orElse(Long.MAX_VALUE);
        return born > places.getLast().epoch();
    }
}
