package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.Activate;
import io.ashlar.metadata.api.Command.AddMember;
import io.ashlar.metadata.api.Command.RecordLossTold;
import io.ashlar.metadata.api.Command.RemoveMember;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.rules.IdleRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LossHistory;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies changes of in-sync sets (protocol.md, "Coordinator to metadata group"). */
final class MemberChanges {
    private MemberChanges() {}

    static Outcome changed(Tables tables, Event.MembersChanged e) {
        return new Applied(
                new Answer.MembersChanged(
                        e.changes().stream().map(change -> apply(tables, change)).toList()));
    }

    private static Answer.MemberResult apply(Tables tables, Command.MemberChange change) {
        Optional<ExtentRow> found = tables.extents().get(change.extent());
        if (found.isEmpty()) {
            return new Answer.MemberResult(false, 0, List.of());
        }
        ExtentRow row = found.get();
        VolumeRow volume = tables.volumes().require(row.volume());
        long leaseEpoch = volume.lease().epoch();
        // Epoch 0 is never granted.
        if (leaseEpoch == 0
                || change.epoch() != leaseEpoch
                || change.setVersion() != row.setVersion()) {
            return new Answer.MemberResult(false, leaseEpoch, List.of(row));
        }
        Optional<ExtentRow> next =
                switch (change) {
                    case Activate a -> activated(tables, row, a);
                    case RemoveMember r -> removed(row, r.mirror());
                    case AddMember a -> added(row, a.mirror());
                    case RecordLossTold t ->
                            t.publication() == 0
                                    ? lossReported(row, t.losses())
                                    : reportedTo(volume, row, t);
                };
        next.ifPresent(n -> tables.put(Schema.EXTENTS, n.id(), n));
        return new Answer.MemberResult(next.isPresent(), leaseEpoch, List.of(next.orElse(row)));
    }

    private static Optional<ExtentRow> activated(Tables tables, ExtentRow row, Activate a) {
        if (a.keep().isEmpty() || !row.inSync().containsAll(a.keep())) {
            return Optional.empty();
        }
        // Entries at or above the new first sequence number describe records that were rolled back
        // (hazard H11 in protocol.md).
        List<EpochStart> history = new ArrayList<>(row.history());
        history.removeIf(h -> h.firstSeq() >= a.firstSeq());
        // An epoch is activated only once. A second activation would reuse its (epoch, seq) pairs
        // (hazard H13 in protocol.md).
        if (!history.isEmpty() && history.getLast().epoch() >= a.epoch()) {
            return Optional.empty();
        }
        history.add(new EpochStart(a.epoch(), a.firstSeq()));
        mergeOldEpochs(history, a.keep().size() == row.mirrors().size());
        boolean losesWrites = a.lossy() || row.overridden();
        long lossy = row.lossyActivations() + (losesWrites ? 1 : 0);
        LossHistory losses = row.losses();
        if (!row.lossesRecorded()) {
            losses = LossHistory.unknownBefore(a.epoch(), lossy);
        } else if (losesWrites) {
            losses = losses.with(new EpochStart(a.epoch(), a.firstSeq()));
        }
        ExtentRow next = row.withInSync(a.keep()).withHistory(history, lossy).withLosses(losses);
        // An idle extent can have lost only unacknowledged changes, so no client has to be told.
        boolean harmless =
                losesWrites
                        && !row.lossUntold()
                        && IdleRule.wasIdleAt(tables, row.id(), a.firstSeq() - 1);
        return Optional.of(harmless ? next.withLossesTold(lossy) : next);
    }

    /**
     * Bounds the length of the epoch history, which mirrors also store. Two adjacent entries are
     * merged into one with the later epoch and the earlier first sequence number. A mirror that
     * left during the earlier epoch is then assumed to have none of that epoch's writes. Its resync
     * may copy more than necessary, but never too little.
     *
     * <p>If all mirrors are in sync, none needs the oldest entries, so those are merged. Otherwise
     * the epoch with the fewest writes is merged into its successor.
     */
    private static void mergeOldEpochs(List<EpochStart> history, boolean allInSync) {
        int most = allInSync ? ExtentRow.MOST_EPOCHS / 8 : ExtentRow.MOST_EPOCHS;
        while (history.size() > most) {
            int earlier = allInSync ? 0 : epochWithFewestWrites(history);
            EpochStart later = history.remove(earlier + 1);
            long firstSeq = history.get(earlier).firstSeq();
            history.set(earlier, new EpochStart(later.epoch(), firstSeq));
        }
    }

    /** Excludes the last two entries, so that the entry of the new epoch is never merged. */
    private static int epochWithFewestWrites(List<EpochStart> history) {
        int least = 0;
        for (int i = 1; i < history.size() - 2; i++) {
            least = written(history, i) < written(history, least) ? i : least;
        }
        return least;
    }

    private static long written(List<EpochStart> history, int epoch) {
        return history.get(epoch + 1).firstSeq() - history.get(epoch).firstSeq();
    }

    private static Optional<ExtentRow> removed(ExtentRow row, MirrorId mirror) {
        if (row.inSync().size() < 2 || !row.inSync().contains(mirror)) {
            return Optional.empty();
        }
        List<MirrorId> members = new ArrayList<>(row.inSync());
        members.remove(mirror);
        return Optional.of(row.withInSync(members));
    }

    private static Optional<ExtentRow> added(ExtentRow row, MirrorId mirror) {
        if (!row.mirrors().contains(mirror) || row.inSync().contains(mirror)) {
            return Optional.empty();
        }
        List<MirrorId> members = new ArrayList<>(row.inSync());
        members.add(mirror);
        return Optional.of(row.withInSync(members));
    }

    /** The losses count as reported once every publication that can write was told. */
    private static Optional<ExtentRow> reportedTo(
            VolumeRow volume, ExtentRow row, RecordLossTold t) {
        if (t.losses() != row.lossyActivations() || !row.lossUntoldTo(t.publication())) {
            return Optional.empty();
        }
        List<Long> told = new ArrayList<>();
        boolean all = true;
        for (Publication each : volume.publications().rows()) {
            if (each.number() == t.publication() || !row.lossUntoldTo(each.number())) {
                told.add(each.number());
            } else {
                all &= each.readOnly();
            }
        }
        return Optional.of(
                all ? row.withLossesTold(t.losses()) : row.withLosses(row.losses().withTold(told)));
    }

    static Optional<ExtentRow> lossReported(ExtentRow row, long losses) {
        return losses > row.lossesTold() && losses <= row.lossyActivations()
                ? Optional.of(row.withLossesTold(losses))
                : Optional.empty();
    }
}
