package io.ashlar.ops.tables;

import io.ashlar.dataplane.journal.Position;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.ops.tables.ServerWords.MirrorWords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reconstructs an extent's in-sync set from the state stored on its mirrors.
 *
 * <p>A mirror records the in-sync set when a coordinator starts to serve the extent in a new epoch,
 * and when it joins the set. Other changes to the set are not on the devices, so this class infers
 * them from the last write that each mirror has.
 *
 * <p>It considers only the mirrors that have accepted the last such epoch, because no other mirror
 * can have been in sync at the end. Mirrors apply writes in order and without gaps, so the mirror
 * with the latest write also has all earlier ones. That mirror has every acknowledged write, unless
 * it has an unfinished resync, or a mirror that was not found has later writes.
 *
 * @param inSync the mirrors that have every acknowledged write; if that is uncertain, the most
 *     complete mirrors found
 * @param setVersion a version of the in-sync set that is higher than every version that the mirrors
 *     have recorded
 * @param history the list of the extent's epochs, each with its first sequence number. A resync
 *     uses it to decide what to copy, so it is chosen to cover every block in which the other
 *     mirrors may differ.
 * @param before the last in-sync set that a mirror has recorded
 * @param unsure whether a mirror outside {@code inSync} may have lost unflushed writes in a power
 *     cut. It may have had the only copy of those writes.
 * @param doubts the reasons why {@code inSync} may lack acknowledged writes; empty if there are
 *     none
 */
record InSyncEstimate(
        List<MirrorWords> inSync,
        long setVersion,
        List<EpochStart> history,
        List<Long> before,
        boolean unsure,
        List<String> doubts) {

    /** Evaluates the mirrors found for an extent, of which there must be at least one. */
    static InSyncEstimate of(List<MirrorWords> mirrors) {
        MirrorWords witness =
                mirrors.stream()
                        .max(
                                Comparator.comparingLong(MirrorWords::activated)
                                        .thenComparingLong(MirrorWords::setVersion))
                        .orElseThrow();
        long epoch = witness.activated();
        List<String> doubts = new ArrayList<>();

        List<MirrorWords> current =
                mirrors.stream().filter(mirror -> mirror.activated() == epoch).toList();
        missing(current, mirrors).ifPresent(doubts::add);
        boolean split =
                current.stream()
                        .anyMatch(one -> current.stream().anyMatch(other -> !agree(one, other)));
        if (split) {
            doubts.add("its mirrors disagree about the in-sync set of epoch %s".formatted(epoch));
        }
        List<MirrorWords> able =
                mirrors.stream().filter(mirror -> mirror.accepted() >= epoch).toList();
        List<MirrorWords> whole = able.stream().filter(mirror -> mirror.stale() == 0).toList();
        unfinished(able, whole).ifPresent(doubts::add);
        List<MirrorWords> best = whole.isEmpty() ? leastStale(able) : furthest(whole);
        long accepted = mirrors.stream().mapToLong(MirrorWords::accepted).max().orElse(0);
        List<MirrorWords> inSync = split ? best.subList(0, 1) : best;
        return new InSyncEstimate(
                inSync,
                1 + mirrors.stream().mapToLong(MirrorWords::setVersion).max().orElse(0),
                doubts.isEmpty() && accepted == epoch
                        ? witness.history().stream()
                                .map(start -> new EpochStart(start.epoch(), start.seq()))
                                .toList()
                        // No mirror shares this history, so the other mirrors compare all blocks
                        // (H23).
                        : List.of(new EpochStart(accepted + 1, 1)),
                witness.inSync(),
                mirrors.stream().anyMatch(mirror -> mirror.suspect() && !inSync.contains(mirror)),
                doubts);
    }

    /** In one epoch, only a mirror that joined other members can have a later set. */
    private static boolean agree(MirrorWords one, MirrorWords other) {
        MirrorWords later = one.setVersion() > other.setVersion() ? one : other;
        return one.history().equals(other.history())
                && (one.setVersion() == other.setVersion()
                        ? one.inSync().equals(other.inSync())
                        : later.inSync().size() > 1);
    }

    /** Counts every set of the last epoch, because a mirror that had left may have joined again. */
    private static Optional<String> missing(List<MirrorWords> current, List<MirrorWords> mirrors) {
        Set<Long> missing = new HashSet<>();
        current.forEach(mirror -> missing.addAll(mirror.inSync()));
        if (missing.isEmpty()) {
            return Optional.of("none of the mirrors found has a record of the in-sync set");
        }
        mirrors.forEach(mirror -> missing.remove(mirror.id()));
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "mirror %s was in sync when the extent was last activated, but is on none of these devices"
                                .formatted(
                                        missing.stream()
                                                .sorted()
                                                .map(String::valueOf)
                                                .collect(Collectors.joining(", "))));
    }

    /**
     * Detects that the source of an unfinished resync is missing. A resyncing mirror also receives
     * new writes. If it is ahead of all complete mirrors found, a more recent complete mirror must
     * have existed.
     */
    private static Optional<String> unfinished(List<MirrorWords> able, List<MirrorWords> whole) {
        if (whole.isEmpty()) {
            return Optional.of("every mirror found has an unfinished resync");
        }
        Position furthest = furthest(whole).getFirst().last();
        return able.stream()
                .filter(mirror -> mirror.last().compareTo(furthest) > 0)
                .findFirst()
                .map(mirror ->
                        "mirror %s has an unfinished resync, but has later writes than any complete mirror found"
                                .formatted(mirror.id()));
    }

    /**
     * The mirrors that are furthest ahead. Those among them that may have lost unflushed data are
     * returned only if there are no others (P5).
     */
    private static List<MirrorWords> furthest(List<MirrorWords> mirrors) {
        Position last =
                mirrors.stream().map(MirrorWords::last).max(Position::compareTo).orElseThrow();
        List<MirrorWords> there =
                mirrors.stream().filter(mirror -> mirror.last().equals(last)).toList();
        List<MirrorWords> trusted = there.stream().filter(mirror -> !mirror.suspect()).toList();
        return trusted.isEmpty() ? there : trusted;
    }

    private static List<MirrorWords> leastStale(List<MirrorWords> mirrors) {
        return List.of(
                mirrors.stream()
                        .max(
                                Comparator.comparing(MirrorWords::last)
                                        .thenComparing(
                                                Comparator.comparingLong(MirrorWords::stale)
                                                        .reversed()))
                        .orElseThrow());
    }
}
