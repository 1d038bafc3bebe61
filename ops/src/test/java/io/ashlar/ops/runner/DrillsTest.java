package io.ashlar.ops.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.backup.store.SharedStores;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.work.Outcome;
import io.ashlar.ops.work.Poller;
import io.ashlar.ops.work.Task;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A runner's drills against the real catalog, with work that ends on request. */
@Timeout(60)
class DrillsTest {

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();
    private final FaultyClient client = new FaultyClient(catalog);
    private final List<DrillRun> started = new CopyOnWriteArrayList<>();
    private final Semaphore proceed = new Semaphore(0);
    private final Drills<Hanging> drills = new Drills<>(1, client, Hanging::new);
    private final Poller<DrillRow, Hanging> poller = new Poller<>("test", client, drills);
    private int cancellations;

    /** A drill that ignores its cancellation, and then claims success. */
    private final class Hanging extends Task<DrillRow, DrillRun> {
        Hanging(DrillRow drill, JobRow job) {
            super("drill", job.id(), drill.run().orElseThrow(), drill);
            assertEquals(drill.job(), job.id());
        }

        @Override
        protected DrillRun run() {
            started.add(arguments().run().orElseThrow());
            proceed.acquireUninterruptibly();
            return started.getLast();
        }

        @Override
        protected void report(Outcome<DrillRun> result) {
            client.submit(new Command.EndDrill(started.getLast(), "", false));
        }

        @Override
        protected void onCancel() {
            cancellations++;
        }
    }

    private void schedule(String store) {
        catalog.submit(
                new Command.SetSchedule(
                        List.of("data"),
                        ScheduleSettings.ofBackups(
                                new Recurrence(Period.parse("1h"), 0),
                                new BackupTask(store, "", BackupTask.Keep.ALL),
                                Optional.of(Period.parse("1d"))),
                        0));
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        catalog.start(1);
        catalog.submit(new Command.EndJob(catalog.job().id(), 1, true, ""));
    }

    private DrillRow row() {
        return ((Answer.Drills) client.ask(new Query.ListDrills(List.of()))).drills().getFirst();
    }

    private void finishWork() {
        proceed.release();
        assertTrue(drills.worker().tasks().getFirst().awaitEnd(Duration.ofMinutes(1)));
    }

    @Test
    void aDrillRunsOnceAlthoughRepliesAreLost() {
        schedule("/backups");
        client.on(Command.class).loseReply();
        assertThrows(StorageException.class, poller::step);
        poller.step();
        finishWork();
        assertThrows(StorageException.class, poller::step);
        poller.step();

        assertEquals(1, started.size());
        assertEquals(0, cancellations);
        assertNotEquals(0, row().state().succeededMillis());
    }

    @Test
    void aDrillThatOutlivesItsSessionDoesNotCountAndTheNextWaitsForItsEnd() {
        schedule("/backups");
        poller.step();
        poller.step();
        catalog.submit(new Command.RemoveRunner(1, true));
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        poller.step();
        poller.step();
        assertEquals(1, cancellations);
        assertFalse(row().state().running());

        finishWork();
        poller.step();
        poller.step();
        assertEquals(0, row().state().succeededMillis());
        finishWork();
        assertEquals(List.of(1L, 2L), started.stream().map(DrillRun::epoch).toList());
        poller.step();
        assertEquals("", row().failure());
    }

    @Test
    void aMissingKeyFileOrStoreIsTheDrillsFailure(@TempDir Path directory) {
        schedule(directory.resolve("absent").toString());
        poller.step();
        BackupJob.Context context =
                new BackupJob.Context(
                        client,
                        Optional.empty(),
                        (_, _) -> {
                            throw new AssertionError("a drill makes no backup");
                        },
                        new TableExports(RunnerClock.SYSTEM),
                        RunnerClock.SYSTEM);
        JobRow job = catalog.job();
        JobRow withKey =
                new JobRow(
                        job.id(),
                        job.volumes(),
                        ScheduleSettings.ofBackups(
                                job.recurrence(),
                                new BackupTask(
                                        directory.toString(),
                                        directory.resolve("absent.key").toString(),
                                        BackupTask.Keep.ALL),
                                Optional.empty()),
                        job.state());
        for (JobRow settings : List.of(job, withKey)) {
            Command.EndDrill outcome =
                    new DrillJob(row(), settings, context, new SharedStores(() -> false)).run();
            assertTrue(outcome.failure().contains("absent"), outcome::toString);
            assertFalse(outcome.damaged());
        }
    }

    @Test
    void onlyTheHoldsOfThisClustersEndedDrillsAreReleased(@TempDir Path directory) {
        schedule("/backups");
        poller.step();
        DrillRun running = row().run().orElseThrow();
        RunCalls calls = new RunCalls(client, RunnerClock.SYSTEM, () -> false);
        DrillHolds holds = DrillHolds.of(new ClusterId(new UUID(1, 2)), calls);
        DrillRun earlier = new DrillRun(running.job(), 0, 1);
        Set<UUID> kept =
                Set.of(
                        holds.id(running),
                        DrillHolds.of(new ClusterId(new UUID(1, 3)), calls).id(earlier),
                        new UUID(7, 7));
        try (Backups backups = SampleBackups.create(directory, "monday")) {
            Stream.concat(
                            kept.stream(),
                            Stream.of(holds.id(earlier), holds.id(new DrillRun(99, 1, 1))))
                    .forEach(id ->
                            backups.hold(backups.find("db", Optional.empty()), id, "a test")
                                    .close());
            holds.releaseEnded(backups, "db");
            assertEquals(
                    kept,
                    backups.holds(Optional.empty()).stream()
                            .map(hold -> hold.id())
                            .collect(Collectors.toSet()));
        }
    }
}
