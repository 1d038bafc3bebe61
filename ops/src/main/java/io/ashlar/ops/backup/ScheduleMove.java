package io.ashlar.ops.backup;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.Schedule;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.SelectorStatus;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Moves all backup schedules and selectors from one store to another. It sets the new ones before
 * it removes any, so no volume is left without backups, and it can be repeated. A schedule that the
 * target has already is merged, so that it keeps no less than before.
 *
 * @param from the location of the store that they use now
 */
record ScheduleMove(
        MetadataClient cluster, String from, BackupStoreAccess to, Consumer<String> warnings) {

    /** Returns how many schedules and selectors were moved. */
    int run() {
        Schedules schedules = new Schedules(cluster, ScheduleSettings.Kind.BACKUP);
        ScheduleSelectors selectors = new ScheduleSelectors(cluster, ScheduleSettings.Kind.BACKUP);
        List<Command> removals = new ArrayList<>();
        for (Schedule job : schedules.all()) {
            if (isOld(job.settings())) {
                List<AppliedSchedule> applied = cluster.schedulesOf(job.volumes().getFirst());
                for (AppliedSchedule old : applied) {
                    if (isOld(old.settings()) && !old.derived()) {
                        schedules.set(
                                job.volumes().stream()
                                        .map(id -> cluster.volume(id).volume().name())
                                        .toList(),
                                moved(
                                        old.settings(),
                                        applied.stream().map(AppliedSchedule::settings)),
                                old.restricted(),
                                warnings);
                        removals.add(new Command.RemoveJob(job.id()));
                    }
                }
            }
        }
        List<SelectorRow> all = selectors.list().stream().map(SelectorStatus::row).toList();
        for (SelectorRow old : all) {
            if (isOld(old.settings())) {
                Stream<SelectorRow> sameLabels =
                        all.stream().filter(row -> row.labels().equals(old.labels()));
                selectors.set(
                        old.labels(), moved(old.settings(), sameLabels.map(SelectorRow::settings)));
                // Otherwise it would replace the removed schedules with derived ones.
                removals.addFirst(new Command.RemoveSelector(old.id()));
            }
        }
        removals.forEach(command -> cluster.submit(command, Answer.Done.class));
        selectors.apply();
        return removals.size();
    }

    private boolean isOld(ScheduleSettings settings) {
        return settings.backup().filter(task -> task.store().equals(from)).isPresent();
    }

    private ScheduleSettings moved(ScheduleSettings old, Stream<ScheduleSettings> existing) {
        ScheduleSettings moved = old.withBackup(task -> to.task(task.keep()));
        return existing.filter(other -> other.purpose().equals(moved.purpose()))
                .reduce(moved, ScheduleSettings::merge);
    }
}
