package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.Seeds;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.periodic.SelectorSync;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.DrillRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SelectorRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TableSpec;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Random histories of selectors, labels and schedules, whose events are applied late, out of order
 * and twice, as after changes of the leader.
 */
class SelectorLawsTest {

    private static final int STEPS = 1200;
    private static final int CHECK_EVERY = 20;

    private final ApiCluster cluster = new ApiCluster();
    private final Tables tables = cluster.tables;
    private final List<Event> inFlight = new ArrayList<>();

    /** The schedules that users have set, which no selector may change. */
    private final Set<Long> own = new HashSet<>();

    private Random random = new Random(0);
    private int derivedSeen;

    @ParameterizedTest
    @Seeds({1, 2, 3})
    void exactlyTheMatchingVolumesHaveSchedules(long seed) {
        random = new Random(seed);
        cluster.accepted(new Command.RegisterRunner(1, "r1"));
        for (int step = 1; step <= STEPS; step++) {
            cluster.now += 1000;
            SelectorSync.due(tables).forEach(this::propose);
            propose(draw());
            while (!inFlight.isEmpty() && random.nextInt(4) > 0) {
                int which = random.nextInt(inFlight.size());
                apply(random.nextInt(8) == 0 ? inFlight.get(which) : inFlight.remove(which));
            }
            if (step % CHECK_EVERY == 0) {
                SelectorSync.due(tables).forEach(cluster::accepted);
                assertEquals(List.of(), SelectorSync.due(tables));
                tables.volumes().rows().stream().filter(VolumeRow::live).forEach(this::check);
                Tables imported = cluster.imported();
                for (TableSpec<?, ?> spec :
                        List.of(Schema.SCHEDULE_COUNTS, Schema.VOLUME_SCHEDULES, Schema.SELECTED)) {
                    assertEquals(
                            imported.table(spec).rows(), tables.table(spec).rows(), spec.name());
                }
            }
        }
        assertTrue(derivedSeen > 50, derivedSeen + " derived schedules were checked");
    }

    private void propose(Command command) {
        GroupState group = Cluster.leader(Cluster.able(tables), cluster.now);
        if (Planner.plan(tables, group.view(), command) instanceof Plan.Proposed(Event event)) {
            inFlight.add(event);
        }
    }

    private void apply(Event event) {
        Map<Long, ScheduleSettings> before = schedules(_ -> true);
        if (Chronicle.apply(tables, new Stamped(event, cluster.now, true))
                instanceof Outcome.Applied(Answer answer)) {
            if (answer instanceof Answer.Jobs jobs) {
                own.add(jobs.jobs().getFirst().id());
            } else if (answer instanceof Answer.Schedules(List<ScheduleRow> rows)) {
                own.add(rows.getFirst().id());
            } else if (event instanceof Event.SelectorsApplied) {
                Map<Long, ScheduleSettings> after = schedules(_ -> true);
                own.forEach(id -> assertEquals(before.get(id), after.get(id)));
            }
        }
    }

    private Map<Long, ScheduleSettings> schedules(Predicate<List<VolumeId>> wanted) {
        Map<Long, ScheduleSettings> found = new HashMap<>();
        tables.jobs().rows().stream()
                .filter(row -> wanted.test(row.volumes()))
                .forEach(row ->
                        found.put(
                                row.id(),
                                ScheduleSettings.ofBackups(
                                        row.recurrence(),
                                        row.task(),
                                        DrillRule.period(tables, row.id()))));
        tables.schedules().rows().stream()
                .filter(row -> wanted.test(row.volumes()))
                .forEach(row ->
                        found.put(
                                row.id(),
                                ScheduleSettings.ofSnapshots(
                                        new Recurrence(row.every(), row.recurrence().atSeconds()),
                                        row.keep())));
        return found;
    }

    private void check(VolumeRow volume) {
        Map<String, ScheduleSettings> expected = new HashMap<>();
        tables.table(Schema.SELECTORS).rows().stream()
                .filter(row -> row.matches(volume.labels()))
                .forEach(row ->
                        expected.merge(
                                row.settings().purpose(), row.settings(), ScheduleSettings::merge));
        Map<String, ScheduleSettings> derived = new HashMap<>();
        Set<String> purposes = new HashSet<>();
        schedules(volumes -> volumes.contains(volume.id()))
                .forEach((id, settings) -> {
                    assertTrue(
                            purposes.add(settings.purpose()),
                            "two schedules of " + settings.purpose());
                    if (own.contains(id)) {
                        expected.remove(settings.purpose());
                    } else {
                        derived.put(settings.purpose(), settings);
                    }
                });
        assertEquals(expected, derived, volume.name());
        derivedSeen += derived.size();
    }

    private Command draw() {
        String name = "v" + random.nextInt(6);
        List<String> names =
                Stream.of(name, "v" + random.nextInt(12))
                        .distinct()
                        .filter(each -> each.equals(name) || tables.names().get(each).isPresent())
                        .toList();
        Map<String, String> labels = Map.of("k" + random.nextInt(2), "v" + random.nextInt(2));
        Recurrence recurrence = new Recurrence(new Period(3600L << random.nextInt(2)), 0);
        BackupTask task =
                new BackupTask(
                        "/store" + random.nextInt(2),
                        "",
                        new BackupTask.Keep(random.nextInt(3), 0, 0, 0, 0));
        Optional<JobRow> job = one(tables.jobs().rows());
        Optional<ScheduleRow> schedule = one(tables.schedules().rows());
        Command create =
                new Command.CreateVolume(
                        new UUID(1, random.nextLong()),
                        name,
                        1 << 20,
                        0,
                        new VolumePolicy(1, 1),
                        VolumeRow.DEFAULT_BLOCK_BYTES,
                        labels,
                        Map.of());
        return switch (random.nextInt(16)) {
            case 0 -> new Command.DeleteVolume(name, true, true);
            case 1, 2 -> new Command.SetLabels(name, labels, Set.of());
            case 3 -> new Command.SetLabels(name, Map.of(), labels.keySet());
            case 4 ->
                    new Command.SetSelector(
                            labels,
                            ScheduleSettings.ofSnapshots(recurrence, 1 + random.nextInt(3)));
            case 5 ->
                    new Command.SetSelector(
                            labels,
                            ScheduleSettings.ofBackups(
                                    recurrence,
                                    task,
                                    Optional.of(recurrence.every())
                                            .filter(_ -> random.nextBoolean())));
            case 6 ->
                    new Command.RemoveSelector(
                            one(tables.table(Schema.SELECTORS).rows())
                                    .map(SelectorRow::id)
                                    .orElse(0L));
            case 7 ->
                    new Command.SetSchedule(
                            names,
                            ScheduleSettings.ofBackups(recurrence, task, Optional.empty()),
                            cluster.now);
            case 8 ->
                    new Command.SetSchedule(
                            names,
                            ScheduleSettings.ofSnapshots(new Recurrence(recurrence.every(), 0), 2),
                            0);
            case 9 -> new Command.RemoveJob(job.map(JobRow::id).orElse(0L));
            case 10 -> new Command.RemoveSchedule(schedule.map(ScheduleRow::id).orElse(0L), false);
            case 11, 12, 13 ->
                    tables.jobs().rows().stream()
                            .filter(row -> row.state().running())
                            .findFirst()
                            .<Command>map(row ->
                                    new Command.EndJob(
                                            row.id(),
                                            row.state().epoch(),
                                            true,
                                            random.nextBoolean() ? "" : "an error"))
                            .or(() ->
                                    job.map(row ->
                                            new Command.StartJob(
                                                    row.id(), row.state().epoch(), 1, cluster.now)))
                            .orElse(create);
            default -> create;
        };
    }

    private <T> Optional<T> one(List<T> rows) {
        return rows.isEmpty()
                ? Optional.empty()
                : Optional.of(rows.get(random.nextInt(rows.size())));
    }
}
