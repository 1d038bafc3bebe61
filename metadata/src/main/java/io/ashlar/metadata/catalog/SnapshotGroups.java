package io.ashlar.metadata.catalog;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Outcome.Applied;
import io.ashlar.metadata.catalog.Outcome.Stale;
import io.ashlar.metadata.catalog.Plan.Answered;
import io.ashlar.metadata.catalog.Plan.Proposed;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotGroup.Stage;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Has the coordinators of several volumes cut them at one instant (protocol.md, "Snapshots"). A
 * coordinator is ready; when all are, each holds its volume's changes back; when all do, each cuts,
 * and lets them go. Whoever has held back goes on to cut or gives the group up, and never begins
 * anew: so there is one moment at which all held.
 */
final class SnapshotGroups {

    private SnapshotGroups() {}

    /** Those of a group that is not taken yet; none if there is no such group. */
    static List<SnapshotRow> planned(TablesView tables, SnapshotId group) {
        List<SnapshotRow> rows = new ArrayList<>();
        tables.planned()
                .get(group)
                .flatMap(volume -> tables.snapshots().get(new SnapshotKey(volume, group)))
                .flatMap(SnapshotRow::group)
                .ifPresent(of ->
                        tables.planned()
                                .scan(
                                        of.first(),
                                        of.last(),
                                        (id, volume) -> rows.add(row(tables, volume, id))));
        return rows;
    }

    private static SnapshotRow row(TablesView tables, VolumeId volume, SnapshotId id) {
        return tables.snapshots().get(new SnapshotKey(volume, id)).orElseThrow();
    }

    /** A snapshot that is planned with the others of its group, or alone. */
    static List<SnapshotRow> withGroup(TablesView tables, SnapshotRow row) {
        return row.taken() || row.group().isEmpty()
                ? List.of(row)
                : planned(tables, row.group().get().first());
    }

    static Optional<SnapshotRow> planned(TablesView tables, VolumeId volume, SnapshotId id) {
        return tables.planned().get(id).filter(volume::equals).map(_ -> row(tables, volume, id));
    }

    static Answer answer(TablesView tables, SnapshotId group) {
        return new Answer.Snapshots(
                planned(tables, group).stream().map(row -> row.taken(List.of())).toList());
    }

    // ---- planning ----

    static Plan advance(TablesView tables, Command.AdvanceSnapshot c) {
        SnapshotRow row =
                planned(tables, c.volume(), c.snapshot())
                        .orElseThrow(() ->
                                new Refusal(
                                        ErrorCode.NOT_FOUND,
                                        "snapshot " + c.snapshot() + " is not to be taken"));
        SnapshotGroup group =
                row.group()
                        .orElseThrow(() ->
                                new Refusal(
                                        ErrorCode.INVALID,
                                        "snapshot " + c.snapshot() + " is of no group"));
        if (group.epoch() == c.epoch() && group.stage().compareTo(c.stage()) >= 0) {
            return new Answered(answer(tables, group.first())); // a repetition
        }
        if (!canAdvance(tables, row, c.epoch(), c.stage())) {
            throw new Refusal(
                    ErrorCode.CONFLICT,
                    "snapshot %s is %s in epoch %d, and cannot be %s in epoch %d"
                            .formatted(
                                    c.snapshot(),
                                    group.stage(),
                                    group.epoch(),
                                    c.stage(),
                                    c.epoch()));
        }
        return new Proposed(
                new Event.SnapshotAdvanced(c.volume(), c.snapshot(), c.epoch(), c.stage()));
    }

    /** Whether a coordinator can be as far as this: only who was ready holds, and only once. */
    private static boolean canAdvance(TablesView tables, SnapshotRow row, long epoch, Stage next) {
        SnapshotGroup group = row.group().orElseThrow();
        boolean ready = group.stage() == Stage.READY;
        boolean leased =
                tables.volumes()
                        .get(row.volume())
                        .filter(volume -> volume.lease().epoch() == epoch)
                        .isPresent();
        return leased
                && switch (next) {
                    case READY -> ready || group.stage() == Stage.PLANNED;
                    case HOLDING -> ready && group.epoch() == epoch;
                    case PLANNED, CUT, TAKEN -> false;
                };
    }

    static Plan giveUp(TablesView tables, Command.GiveUpSnapshot c) {
        Optional<SnapshotRow> row = planned(tables, c.volume(), c.snapshot());
        if (row.isEmpty()) {
            return new Answered(new Answer.Done());
        }
        String missing =
                withGroup(tables, row.get()).stream()
                        .filter(other -> other.group().isPresent())
                        .filter(other -> isBehind(other.group().get()))
                        .map(other -> tables.volumes().get(other.volume()).orElseThrow())
                        .map(SnapshotGroups::withHolder)
                        .collect(Collectors.joining(", "));
        return new Proposed(
                new Event.SnapshotGivenUp(
                        c.volume(),
                        c.snapshot(),
                        missing.isEmpty() ? c.reason() : c.reason() + ", not so " + missing));
    }

    private static boolean isBehind(SnapshotGroup group) {
        return group.stage().compareTo(Stage.HOLDING) < 0;
    }

    private static String withHolder(VolumeRow volume) {
        return volume.lease()
                .holder()
                .map(Holder::server)
                .map(server -> "'%s' on server '%s'".formatted(volume.name(), server))
                .orElseGet(() -> "'%s', which nobody coordinates".formatted(volume.name()));
    }

    // ---- applying ----

    static Outcome advanced(Tables tables, Event.SnapshotAdvanced e) {
        Optional<SnapshotRow> row =
                planned(tables, e.volume(), e.snapshot())
                        .filter(planned -> planned.group().isPresent())
                        .filter(planned -> canAdvance(tables, planned, e.epoch(), e.stage()));
        if (row.isEmpty()) {
            return new Stale("snapshot " + e.snapshot() + " or its volume's lease moved on");
        }
        SnapshotGroup group = row.get().group().orElseThrow();
        tables.snapshots().put(row.get().key(), row.get().inGroup(group.at(e.stage(), e.epoch())));
        return new Applied(answer(tables, group.first()));
    }

    /** Whether a snapshot may be cut: one of a group only while its coordinator holds. */
    static boolean mayRecordPoint(SnapshotRow row, long epoch) {
        return row.cuts().isEmpty()
                && row.group()
                        .map(of -> of.stage() == Stage.HOLDING && of.epoch() == epoch)
                        .orElse(true);
    }

    /** One of a group is cut; with the last of them all are taken. */
    static void recordPoint(Tables tables, SnapshotRow row) {
        SnapshotGroup group = row.group().orElseThrow();
        tables.snapshots().put(row.key(), row.inGroup(group.at(Stage.CUT, group.epoch())));
        List<SnapshotRow> all = planned(tables, group.first());
        if (all.stream().allMatch(each -> !each.cuts().isEmpty())) {
            ScheduleChanges.recordResult(tables, row, "");
            for (SnapshotRow each : all) {
                SnapshotGroup of = each.group().orElseThrow();
                tables.snapshots().put(each.key(), each.inGroup(of.at(Stage.TAKEN, of.epoch())));
                tables.planned().remove(each.id());
            }
        }
    }

    static Outcome givenUp(Tables tables, Event.SnapshotGivenUp e) {
        Optional<SnapshotRow> row = planned(tables, e.volume(), e.snapshot());
        if (row.isEmpty()) {
            return new Stale("snapshot " + e.snapshot() + " is not planned any more");
        }
        ScheduleChanges.recordResult(tables, row.get(), e.reason());
        CloneReferences.delete(tables, row.get());
        return new Applied(new Answer.Done());
    }
}
