package io.ashlar.metadata.model;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.value.Copy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A row of the mirrors table, which maps an extent to its mirrors.
 *
 * <p>When a coordinator takes over a volume, its last step is to start a new epoch for each extent.
 * This step is called an activation. An activation is lossy if writes may have been lost before it.
 * That happens when all in-sync mirrors lost power (guarantee P5 in protocol.md), or when an
 * operator replaced the in-sync set by force, which is called an override (guarantee P6).
 *
 * @param id the key
 * @param volume the volume that the extent belongs to
 * @param index the extent's index in the volume, from 0
 * @param mirrors the logical ids of all its mirrors, in placement order
 * @param inSync the mirrors that have every acknowledged write; a non-empty subset of {@code
 *     mirrors}
 * @param setVersion the number of changes of {@code inSync}, for compare-and-set
 * @param history the first sequence number of each epoch. Epochs and sequence numbers both increase
 *     strictly. The list is empty before the first activation, and has at most {@link #MOST_EPOCHS}
 *     entries
 * @param lossyActivations the number of lossy activations; a rebuild of the tables also counts as
 *     one
 * @param lossesTold the number of lossy activations that were reported to clients
 * @param retiring the mirrors to remove once enough others are in sync
 * @param planVersion the number of changes of {@code mirrors} and {@code retiring}, for
 *     compare-and-set
 * @param overrides the newest {@link #MOST_OVERRIDES} operator overrides, oldest first
 * @param flushed a point in the sequence of writes up to which all in-sync mirrors have flushed; it
 *     lags a few seconds behind the mirrors
 * @param rolledBack the in-sync mirrors that were rolled back to an older state. They serve no
 *     requests, and the next takeover removes them from the set
 * @param losses the epoch and first sequence number of each lossy activation; valid only if {@link
 *     #lossesRecorded} is true
 * @param move the move of a mirror that is in progress. It ends when either of its mirrors is
 *     removed, or neither is retiring
 */
public record ExtentRow(
        ExtentId id,
        VolumeId volume,
        int index,
        List<MirrorId> mirrors,
        List<MirrorId> inSync,
        long setVersion,
        List<EpochStart> history,
        long lossyActivations,
        long lossesTold,
        List<MirrorId> retiring,
        long planVersion,
        List<OverrideRecord> overrides,
        FlushedPosition flushed,
        List<MirrorId> rolledBack,
        LossHistory losses,
        Optional<MirrorMove> move) {

    /** The maximum number of overrides in a row. Older ones are dropped. */
    public static final int MOST_OVERRIDES = 16;

    /**
     * The maximum length of the epoch history. Beyond it entries are merged, which bounds the size
     * of the row and of messages that carry the history.
     */
    public static final int MOST_EPOCHS = 128;

    /** Copies the lists and checks the invariants. */
    public ExtentRow {
        mirrors = List.copyOf(mirrors);
        inSync = List.copyOf(inSync);
        history = List.copyOf(history);
        retiring = List.copyOf(retiring);
        overrides = List.copyOf(overrides);
        rolledBack =
                rolledBack.isEmpty()
                        ? List.of()
                        : rolledBack.stream().filter(inSync::contains).toList();
        if (move.isPresent() && !move.get().continuesWith(mirrors, retiring)) {
            move = Optional.empty();
        }
        if (inSync.isEmpty() || !mirrors.containsAll(inSync) || !mirrors.containsAll(retiring)) {
            throw new IllegalArgumentException(
                    "extent "
                            + id
                            + ": in-sync set "
                            + inSync
                            + " and retiring "
                            + retiring
                            + " of mirrors "
                            + mirrors);
        }
    }

    /** Returns the row of a new extent. All mirrors are in sync, because all contain only zeros. */
    public static ExtentRow born(ExtentId id, VolumeId volume, int index, List<MirrorId> mirrors) {
        return new ExtentRow(
                id,
                volume,
                index,
                mirrors,
                mirrors,
                1,
                List.of(),
                0,
                0,
                List.of(),
                0,
                List.of(),
                FlushedPosition.NONE,
                List.of(),
                LossHistory.NONE,
                Optional.empty());
    }

    /** Whether writes may have been lost without clients being told yet. */
    public boolean lossUntold() {
        return lossyActivations > lossesTold;
    }

    /** Whether the client of this publication has yet to be told of a loss; 0 for none. */
    public boolean lossUntoldTo(long publication) {
        return lossUntold() && !losses.told().contains(publication);
    }

    /**
     * Whether an operator's override is pending, because no coordinator has activated the extent
     * since. The next activation then counts as lossy.
     */
    public boolean overridden() {
        return !overrides.isEmpty()
                && (history.isEmpty() || history.getLast().epoch() < overrides.getLast().epoch());
    }

    /** Returns a copy with this in-sync set and the next set version. */
    public ExtentRow withInSync(List<MirrorId> members) {
        return copy().with(ExtentRow::inSync, members)
                .with(ExtentRow::setVersion, setVersion + 1)
                .build();
    }

    /** Returns a copy with these mirrors, retiring mirrors and plan version. */
    public ExtentRow withPlan(List<MirrorId> all, List<MirrorId> leaving, long version) {
        return copy().with(ExtentRow::mirrors, all)
                .with(ExtentRow::retiring, leaving)
                .with(ExtentRow::planVersion, version)
                .build();
    }

    /**
     * Returns a copy with the move's new mirror added, its old mirror retiring, and the next plan
     * version.
     */
    public ExtentRow withMoveStarted(MirrorMove started) {
        return copy().with(
                        ExtentRow::mirrors,
                        Stream.concat(mirrors.stream(), Stream.of(started.to())).toList())
                .with(ExtentRow::retiring, List.of(started.from()))
                .with(ExtentRow::planVersion, planVersion + 1)
                .with(ExtentRow::move, Optional.of(started))
                .build();
    }

    /** Returns the number of in-sync mirrors that are not retiring. */
    public int staying() {
        return (int) inSync.stream().filter(m -> !retiring.contains(m)).count();
    }

    /** Returns a copy with this epoch history and count of lossy activations. */
    public ExtentRow withHistory(List<EpochStart> epochs, long lossy) {
        return copy().with(ExtentRow::history, epochs)
                .with(ExtentRow::lossyActivations, lossy)
                .build();
    }

    /** Whether {@link #losses} covers every lossy activation. */
    public boolean lossesRecorded() {
        return losses.count() == lossyActivations;
    }

    /** Returns a copy with this loss history. */
    public ExtentRow withLosses(LossHistory recorded) {
        return copy().with(ExtentRow::losses, recorded).build();
    }

    /** Returns a copy with this number of losses reported to clients. */
    public ExtentRow withLossesTold(long told) {
        return copy().with(ExtentRow::lossesTold, told)
                .with(ExtentRow::losses, losses.withTold(List.of()))
                .build();
    }

    /** The in-sync mirrors that were not rolled back. */
    public List<MirrorId> current() {
        return rolledBack.isEmpty()
                ? inSync
                : inSync.stream().filter(m -> !rolledBack.contains(m)).toList();
    }

    /** Returns a copy whose flushed position is at least {@code position}. */
    public ExtentRow withFlushed(FlushedPosition position) {
        return copy().with(ExtentRow::flushed, flushed.max(position)).build();
    }

    /** Returns a copy in which this in-sync mirror is marked as rolled back. */
    public ExtentRow withRolledBack(MirrorId mirror) {
        List<MirrorId> all =
                Stream.concat(rolledBack.stream(), Stream.of(mirror)).distinct().toList();
        return copy().with(ExtentRow::rolledBack, all).build();
    }

    /**
     * Returns a copy with the override applied and the next set version. An override gives up
     * flushed data, so the flushed position is reset.
     */
    public ExtentRow withOverride(OverrideRecord made) {
        List<OverrideRecord> all = new ArrayList<>(overrides);
        all.add(made);
        return copy().with(ExtentRow::inSync, made.kept())
                .with(ExtentRow::setVersion, setVersion + 1)
                .with(
                        ExtentRow::overrides,
                        all.subList(Math.max(0, all.size() - MOST_OVERRIDES), all.size()))
                .with(ExtentRow::flushed, FlushedPosition.NONE)
                .with(ExtentRow::rolledBack, List.of())
                .build();
    }

    /** Whether an override has taken the extent back to before a snapshot point, or still may. */
    public boolean mayHaveLost(ExtentCut cut) {
        // The epoch history merges its oldest entries, which then look like a loss.
        List<EpochStart> starts = lossesRecorded() ? losses().starts() : history();
        return overrides().stream().anyMatch(made -> made.epoch() > cut.epoch())
                && (overridden()
                        || starts.stream()
                                .anyMatch(start ->
                                        start.epoch() > cut.epoch()
                                                && start.firstSeq() <= cut.seq()));
    }

    private Copy<ExtentRow> copy() {
        return Copy.of(ExtentRow.class, this);
    }
}
