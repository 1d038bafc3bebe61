package io.ashlar.metadata.catalog.plan;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.plan.Plan.Answered;
import io.ashlar.metadata.catalog.plan.Plan.Proposed;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.catalog.rules.SnapshotGroups;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotGroup.Stage;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Validates the commands that report the progress of a snapshot group (snapshots of several volumes
 * at the same instant), and turns them into log events. It does the same for commands that cancel a
 * snapshot that was requested but not yet taken.
 */
final class SnapshotGroupPlans {
    private SnapshotGroupPlans() {}

    static Plan advance(TablesView tables, Command.AdvanceSnapshot c) {
        SnapshotRow row =
                SnapshotGroups.planned(tables, c.volume(), c.snapshot())
                        .orElseThrow(() ->
                                Refusal.notFound(
                                        "snapshot "
                                                + c.snapshot()
                                                + " is not waiting to be taken"));
        SnapshotGroup group =
                row.group()
                        .orElseThrow(() ->
                                Refusal.invalid(
                                        "snapshot "
                                                + c.snapshot()
                                                + " does not belong to a group"));
        if (group.epoch() == c.epoch() && group.stage().compareTo(c.stage()) >= 0) {
            return new Answered(SnapshotGroups.answer(tables, group.first())); // a repeated command
        }
        if (!SnapshotGroups.canAdvance(tables, row, c.epoch(), c.stage())) {
            throw Refusal.conflict(
                    "snapshot %s is %s in epoch %s, and cannot be %s in epoch %s"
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

    static Plan giveUp(TablesView tables, Command.GiveUpSnapshot c) {
        Optional<SnapshotRow> row = SnapshotGroups.planned(tables, c.volume(), c.snapshot());
        if (row.isEmpty()) {
            return Plan.DONE;
        }
        String missing =
                SnapshotGroups.withGroup(tables, row.get()).stream()
                        .filter(other -> other.group().isPresent())
                        .filter(other -> isBehind(other.group().get()))
                        .map(other -> tables.volumes().require(other.volume()))
                        .map(SnapshotGroupPlans::withHolder)
                        .collect(Collectors.joining(", "));
        return new Proposed(
                new Event.SnapshotGivenUp(
                        c.volume(),
                        c.snapshot(),
                        missing.isEmpty()
                                ? c.reason()
                                : c.reason() + "; still waiting for " + missing));
    }

    private static boolean isBehind(SnapshotGroup group) {
        return group.stage().compareTo(Stage.HOLDING) < 0;
    }

    private static String withHolder(VolumeRow volume) {
        return volume.lease()
                .holder()
                .map(Holder::server)
                .map(server -> "'%s' on server '%s'".formatted(volume.name(), server))
                .orElseGet(() -> "'%s', which has no coordinator".formatted(volume.name()));
    }
}
