package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.exportRows;
import static io.ashlar.metadata.catalog.Cluster.importRows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.Seeds;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.TableRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.table.MemoryTables;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Random histories of jobs. Runners freeze and return with old epochs, leaders change, volumes and
 * schedules are deleted, and events are applied late, out of order and twice.
 */
class JobLawsTest {
    private static final int STEPS = 1500;
    private static final int RUNNERS = 3;

    private final MemoryTables tables = new MemoryTables();
    private final List<Event> inFlight = new ArrayList<>();

    /** Every run that was ever assigned to a runner, with the job as that runner saw it. */
    private final List<JobRow> runs = new ArrayList<>();

    private final Set<Long> frozen = new HashSet<>();
    private final Map<Long, Long> epochs = new HashMap<>();
    private Random random = new Random(0);
    private final JobScheduler leader = new JobScheduler(() -> random.nextDouble());
    private long now = 1_795_000_000_000L;
    private int fenced;

    @ParameterizedTest
    @Seeds({1, 2, 3, 4})
    void snapshotsExistOnlyDuringRunsAndEveryJobSucceedsOnceFaultsEnd(long seed) {
        random = new Random(seed);
        Applier.apply(tables, new Event.ClusterFormed(Cluster.ID, ClusterVersion.LATEST.level()));
        submit(Cluster.register(1, 1));
        for (int step = 0; step < STEPS; step++) {
            tick().forEach(this::propose);
            draw().ifPresent(this::propose);
            while (!inFlight.isEmpty() && random.nextInt(4) > 0) {
                int which = random.nextInt(inFlight.size());
                apply(random.nextInt(8) == 0 ? inFlight.get(which) : inFlight.remove(which));
            }
        }
        assertTrue(runs.size() > 30 && fenced > 3, runs.size() + " runs, " + fenced + " fenced");

        frozen.clear();
        long healed = now;
        for (int step = 0; step < 120; step++) {
            tick().forEach(this::submit);
            for (JobRow job : tables.jobs().rows()) {
                if (job.state().running()) {
                    submit(new Command.EndJob(job.id(), job.state().epoch(), true, ""));
                }
            }
        }
        tables.jobs()
                .scan((_, job) ->
                        assertTrue(job.state().succeededMillis() > healed, job.toString()));
        assertEquals(List.of(), tables.snapshots().rows());
    }

    /** A second passes: runners send heartbeats or register, and the leader checks. */
    private List<Command> tick() {
        now += 1000;
        List<Command> commands = new ArrayList<>();
        for (long id = 1; id <= RUNNERS; id++) {
            if (!frozen.contains(id)) {
                leader.heard(new Query.RunnerHeartbeat(id, false));
                commands.add(new Command.RegisterRunner(id, "r" + id));
            }
        }
        commands.addAll(leader.due(tables, now, now * 1_000_000));
        return commands;
    }

    private Optional<Command> draw() {
        String volume = "v" + random.nextInt(4);
        long runner = 1L + random.nextInt(RUNNERS);
        Optional<JobRow> run = one(runs.subList(Math.max(0, runs.size() - 4), runs.size()));
        int kind = random.nextInt(40);
        if (kind == 0) {
            leader.restart();
        } else if (kind < 3 && !frozen.remove(runner)) {
            frozen.add(runner);
        }
        return switch (kind) {
            case 3, 4, 5 ->
                    Optional.of(
                            new Command.CreateVolume(
                                    new UUID(1, now), volume, GIB, 0, new VolumePolicy(1, 1)));
            case 6 -> Optional.of(new Command.DeleteVolume(volume, true));
            case 7, 8, 9, 10 -> Optional.of(set(volume));
            case 11 -> one(tables.jobs().rows()).map(job -> new Command.RemoveJob(job.id()));
            case 12 -> run.map(job -> new Command.RequestJob(job.id(), job.state().epoch()));
            case 13 -> Optional.of(new Command.RemoveRunner(runner, false));
            case 14 ->
                    one(tables.snapshots().rows())
                            .map(row ->
                                    new Command.GiveUpSnapshot(row.volume(), row.id(), "drawn"));
            case 15, 16, 17, 18, 19 -> run.map(JobLawsTest::record);
            default ->
                    run.map(job ->
                            new Command.EndJob(
                                    job.id(), job.state().epoch(), kind % 2 == 0, "e" + kind));
        };
    }

    private Command set(String volume) {
        return new Command.SetSchedule(
                random.nextBoolean() ? List.of(volume) : List.of(volume, "v" + random.nextInt(4)),
                ScheduleSettings.ofBackups(
                        new Recurrence(new Period(10 + random.nextInt(20)), 0),
                        new BackupTask("/store-" + random.nextInt(2), "", BackupTask.Keep.ALL),
                        Optional.empty()),
                now);
    }

    private static Command record(JobRow job) {
        BackupRow backup =
                new BackupRow(
                        job.volumes().getFirst(),
                        new SnapshotId(job.id()),
                        1,
                        "/store",
                        "name",
                        List.of());
        return new Command.RecordBackup(backup, job.id(), job.state().epoch());
    }

    private <T> Optional<T> one(List<T> rows) {
        return rows.isEmpty()
                ? Optional.empty()
                : Optional.of(rows.get(random.nextInt(rows.size())));
    }

    private Optional<Event> plan(Command command) {
        GroupState group = Cluster.leader(Cluster.able(tables), 0);
        return Planner.plan(tables, group.view(), command) instanceof Plan.Proposed(Event event)
                ? Optional.of(event)
                : Optional.empty();
    }

    private void propose(Command command) {
        plan(command).ifPresent(inFlight::add);
    }

    private void submit(Command command) {
        plan(command).ifPresent(event -> assertInstanceOf(Outcome.Applied.class, apply(event)));
    }

    private Outcome apply(Event event) {
        List<TableRow> before = exportRows(tables);
        boolean deposed =
                (event instanceof Event.JobEnded e && !isCurrent(e.job(), e.epoch()))
                        || (event instanceof Event.BackupRecorded b
                                && !isCurrent(b.job(), b.epoch()));
        Outcome outcome = Chronicle.apply(tables, new Stamped(event, now, random.nextBoolean()));
        if (deposed || outcome instanceof Outcome.Stale) {
            assertEquals(before, exportRows(tables), event.toString());
            fenced += deposed ? 1 : 0;
        } else if (event instanceof Event.JobStarted e) {
            JobRow job = tables.jobs().get(e.job()).orElseThrow();
            assertTrue(
                    job.state().epoch() > epochs.getOrDefault(job.id(), 0L),
                    "an epoch was granted twice");
            epochs.put(job.id(), job.state().epoch());
            runs.add(job);
        }
        checkTables();
        return outcome;
    }

    private boolean isCurrent(long id, long epoch) {
        return tables.jobs()
                .get(id)
                .filter(job -> job.state().runner() != 0 && job.state().epoch() == epoch)
                .isPresent();
    }

    private void checkTables() {
        Set<String> owned = new HashSet<>();
        for (SnapshotRow row : tables.snapshots().rows()) {
            assertTrue(
                    tables.jobs()
                            .get(row.schedule())
                            .filter(job ->
                                    job.state().running()
                                            && job.state().startedMillis() == row.atMillis())
                            .isPresent(),
                    "left behind: " + row);
            assertTrue(owned.add(row.schedule() + "/" + row.volume()), "twice: " + row);
        }
        List<JobRow> jobs = tables.jobs().rows();
        jobs.forEach(job ->
                assertTrue(
                        jobs.stream()
                                .noneMatch(other ->
                                        other.id() != job.id()
                                                && other.task().store().equals(job.task().store())
                                                && other.volumes().stream()
                                                        .anyMatch(job.volumes()::contains))));
        // An import checks the references between jobs, runners, backups and volumes.
        MemoryTables copy = importRows(exportRows(tables));
        assertEquals(jobs, copy.jobs().rows());
    }
}
