package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillVolume;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Applies the events of restore drills. Whatever ends a drill deletes its temporary volume in the
 * same event, so that volume cannot be left behind.
 */
final class DrillChanges {
    private DrillChanges() {}

    /** Sets the interval between a job's drills, or turns periodic drills off. */
    static void schedule(Tables tables, long job, Optional<Period> every, long atMillis) {
        Optional<DrillRow> before = tables.table(Schema.DRILLS).get(job);
        if (every.isEmpty()) {
            before.filter(row -> row.every().isPresent()).ifPresent(_ -> forget(tables, job));
            return;
        }
        DrillRow row =
                before.orElseGet(() -> DrillRow.created(job, every, atMillis))
                        .withPeriod(every.get());
        // The new settings may fix the error, so a failed drill does not wait for its retry.
        put(tables, row.state().failures() > 0 ? row.with(row.state().request()) : row);
    }

    static Outcome requested(Tables tables, Event.DrillRequested e) {
        Optional<DrillRow> before = tables.table(Schema.DRILLS).get(e.job());
        if (tables.jobs().get(e.job()).isEmpty()
                || before.filter(row -> row.state().epoch() != e.epoch()).isPresent()) {
            return new Stale("the job or its drill changed");
        }
        put(
                tables,
                before.map(row -> row.with(row.state().request()))
                        .orElseGet(
                                () -> DrillRow.created(e.job(), Optional.empty(), e.atMillis())));
        return Outcome.DONE;
    }

    static Outcome started(Tables tables, Event.DrillStarted e) {
        long runner = e.run().runner();
        return change(
                tables,
                DrillRule.claimable(tables, e.run()),
                row ->
                        row.with(
                                row.state()
                                        .start(
                                                runner,
                                                tables.runners().require(runner).name(),
                                                e.atMillis())));
    }

    static Outcome volumeCreated(Tables tables, Event.DrillVolumeCreated e) {
        Optional<DrillRow> row = DrillRule.running(tables, e.run());
        if (row.isEmpty()
                || !tables.cluster().next().equals(e.expected())
                || !Views.allDevicesExist(tables, e.locations())) {
            return new Stale("the drill, the id counters or a device changed");
        }
        VolumeId id = e.volume().id();
        put(
                tables,
                withoutVolume(tables, row.get())
                        .withVolume(Optional.of(new DrillVolume(id, e.reserved()))));
        VolumeChanges.add(tables, e.volume(), e.extents(), e.locations());
        return new Applied(new Answer.Volume(Views.ofNew(tables, id)));
    }

    static Outcome volumeDeleted(Tables tables, Event.DrillVolumeDeleted e) {
        return change(
                tables,
                DrillRule.running(tables, e.run())
                        .filter(row ->
                                row.volume().map(DrillVolume::id).equals(Optional.of(e.volume()))),
                row -> withoutVolume(tables, row));
    }

    static Outcome ended(Tables tables, Event.DrillEnded e) {
        return change(
                tables,
                DrillRule.running(tables, e.run()),
                row -> withoutVolume(tables, row).ended(e.failure(), e.damaged(), e.atMillis()));
    }

    /** Ends the drill of a runner whose session has ended. */
    static void runnerRemoved(Tables tables, Event.RunnerRemoved e) {
        DrillRule.ofRunner(tables, e.runner())
                .ifPresent(row ->
                        put(
                                tables,
                                withoutVolume(tables, row)
                                        .with(JobChanges.withoutRunner(row.state(), e.failure()))));
    }

    /** Removes the drills of a job. */
    static void forget(Tables tables, long job) {
        unindex(tables, job);
        tables.table(Schema.DRILLS)
                .get(job)
                .ifPresent(row -> tables.remove(Schema.DRILLS, withoutVolume(tables, row).job()));
    }

    private static DrillRow withoutVolume(Tables tables, DrillRow row) {
        row.volume()
                .ifPresent(volume ->
                        VolumeChanges.remove(tables, tables.volumes().require(volume.id())));
        return row.withVolume(Optional.empty());
    }

    private static Outcome change(
            Tables tables, Optional<DrillRow> row, UnaryOperator<DrillRow> change) {
        return Outcome.change(
                row,
                "the drill or its runner changed",
                before -> put(tables, change.apply(before)));
    }

    private static void put(Tables tables, DrillRow row) {
        unindex(tables, row.job());
        tables.put(Schema.DRILLS, row.job(), row);
        row.run().ifPresent(run -> tables.put(Schema.RUNNING_DRILLS, run.runner(), run.job()));
    }

    private static void unindex(Tables tables, long job) {
        tables.table(Schema.DRILLS)
                .get(job)
                .flatMap(DrillRow::run)
                .ifPresent(run -> tables.remove(Schema.RUNNING_DRILLS, run.runner()));
    }
}
