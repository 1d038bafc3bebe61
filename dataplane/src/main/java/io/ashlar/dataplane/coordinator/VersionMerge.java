package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Combines the versions of one block that several mirrors have returned. On all in-sync mirrors, a
 * block's version with a given seq has the same content, so any readable copy can replace a lost
 * one.
 */
final class VersionMerge {

    private final long block;
    private final List<HistoryQuery> answers;

    /** The member that knows the most of the block's history; empty if none can read the block. */
    private final Optional<HistoryQuery> base;

    VersionMerge(long block, List<HistoryQuery> answers) {
        this.block = block;
        this.answers = answers;
        this.base =
                answers.stream()
                        .filter(answer -> answer.member() && answer.history(block).isPresent())
                        .min(
                                Comparator.comparingLong((HistoryQuery answer) ->
                                                history(answer).unknownThrough())
                                        .thenComparingInt(
                                                answer -> filled(history(answer)).lost().size()));
    }

    private BlockHistory history(HistoryQuery answer) {
        return answer.history(block).orElseThrow();
    }

    /** The most complete history; empty if no member can read the current version. */
    Optional<BlockHistory> best() {
        return base.map(answer -> filled(history(answer)));
    }

    /**
     * Returns a history with more readable versions for a member that can read the current version,
     * if there is one. It never lacks a version that the member can read.
     */
    Optional<BlockHistory> improved(HistoryQuery member) {
        BlockHistory own = history(member);
        BlockHistory best = best().orElseThrow();
        // Members can hold one version under different seqs, after a repair behind a damaged block
        // map.
        boolean onlyUnderOtherSeq = best.lost().isEmpty() && !filled(own).lost().isEmpty();
        if ((best.unknownThrough() < own.unknownThrough() || onlyUnderOtherSeq)
                && base.orElseThrow().hasSnapshotsOf(member)
                && best.covers(own)) {
            return Optional.of(best);
        }
        return Optional.of(filled(own)).filter(next -> next.lost().size() < own.lost().size());
    }

    private BlockHistory filled(BlockHistory history) {
        BlockHistory filled = history;
        for (HistoryQuery answer : answers) {
            if (answer.history(block).isPresent()) {
                filled =
                        filled.filledFrom(
                                history(answer),
                                seq ->
                                        answer.member()
                                                || answer.session().catchUp().shares(block, seq));
            }
        }
        return filled;
    }

    /**
     * The mirrors that have nothing more to contribute. A member whose current version is corrupt
     * is not among them: its old versions can be read once that is repaired.
     */
    Set<MirrorId> exhausted() {
        return answers.stream()
                .filter(answer ->
                        answer.history(block).isPresent()
                                || (!answer.member() && answer.corruptSeq(block).isPresent()))
                .map(answer -> answer.session().mirror())
                .collect(Collectors.toUnmodifiableSet());
    }
}
