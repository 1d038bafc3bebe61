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
 * Which mirrors of an extent hold every acknowledged write, by what they say themselves. Pure.
 *
 * <p>A mirror hears who is in sync when the extent is activated with it, and of no change after
 * that. But all who were in sync at the end had accepted that epoch, and whoever left the set then
 * has nothing that they lack, unless it is further than they are. Changes are applied without gaps.
 * So of all mirrors the one that is furthest has everything, if it has no blocks to be copied yet,
 * and if none is missing here that may be further still.
 *
 * @param inSync those that hold everything, or in doubt as much as any here
 * @param setVersion above that of all sets which they heard of
 * @param history the epochs, so that mirrors which are not in sync copy enough
 * @param before who was in sync when the extent was last activated, as far as they know
 * @param unsure whether a mirror that lost its power, and may have lost writes with it, does not
 *     count: nobody can tell whether it was alone with them
 * @param doubts why there may be acknowledged writes that {@code inSync} lacks; empty if there are
 *     none
 */
record Verdict(
        List<MirrorWords> inSync,
        long setVersion,
        List<EpochStart> history,
        List<Long> before,
        boolean unsure,
        List<String> doubts) {

    /** Judges an extent by its mirrors that are there: one at least. */
    static Verdict of(List<MirrorWords> mirrors) {
        MirrorWords witness =
                mirrors.stream()
                        .max(Comparator.comparingLong(MirrorWords::activated))
                        .orElseThrow();
        long epoch = witness.activated();
        List<String> doubts = new ArrayList<>();
        missing(witness, mirrors).ifPresent(doubts::add);
        boolean split =
                mirrors.stream()
                        .filter(mirror -> mirror.activated() == epoch)
                        .anyMatch(mirror -> !agree(mirror, witness));
        if (split) {
            doubts.add("its mirrors disagree about the in-sync set of epoch %d".formatted(epoch));
        }
        List<MirrorWords> able =
                mirrors.stream().filter(mirror -> mirror.accepted() >= epoch).toList();
        List<MirrorWords> whole = able.stream().filter(mirror -> mirror.stale() == 0).toList();
        unfinished(able, whole).ifPresent(doubts::add);
        List<MirrorWords> best = whole.isEmpty() ? leastStale(able) : furthest(whole);
        long accepted = mirrors.stream().mapToLong(MirrorWords::accepted).max().orElse(0);
        List<MirrorWords> inSync = split ? best.subList(0, 1) : best;
        return new Verdict(
                inSync,
                1 + mirrors.stream().mapToLong(MirrorWords::setVersion).max().orElse(0),
                doubts.isEmpty() && accepted == epoch
                        ? witness.history().stream()
                                .map(start -> new EpochStart(start.epoch(), start.seq()))
                                .toList()
                        // Nobody shares anything with this: who is not in sync compares all (H23).
                        : List.of(new EpochStart(accepted + 1, 1)),
                witness.inSync(),
                mirrors.stream().anyMatch(mirror -> mirror.suspect() && !inSync.contains(mirror)),
                doubts);
    }

    private static boolean agree(MirrorWords one, MirrorWords other) {
        return one.setVersion() == other.setVersion()
                && one.inSync().equals(other.inSync())
                && one.history().equals(other.history());
    }

    private static Optional<String> missing(MirrorWords witness, List<MirrorWords> mirrors) {
        if (witness.inSync().isEmpty()) {
            return Optional.of("none of the mirrors found has a record of the in-sync set");
        }
        Set<Long> missing = new HashSet<>(witness.inSync());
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

    /** A mirror that is being brought back gets new writes, too: from one that has them all. */
    private static Optional<String> unfinished(List<MirrorWords> able, List<MirrorWords> whole) {
        if (whole.isEmpty()) {
            return Optional.of("every mirror found has an unfinished resync");
        }
        Position furthest = furthest(whole).getFirst().last();
        return able.stream()
                .filter(mirror -> mirror.last().compareTo(furthest) > 0)
                .findFirst()
                .map(mirror ->
                        "mirror %d has an unfinished resync, but has later writes than any complete mirror found"
                                .formatted(mirror.id()));
    }

    /** Those at the highest position; suspect ones only if there is no other (P5). */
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
