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
import io.ashlar.ops.backup.Backups;
import io.ashlar.ops.backup.SampleBackups;
import io.ashlar.ops.backup.SharedStores;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.work.Attempt;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A runner's drills against the real catalog, with work that ends on request. */
@Timeout(60)
class DrillSessionTest {

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();
    private final FaultyClient client = new FaultyClient(catalog);
    private final List<DrillRun> started = new ArrayList<>();
    private final Semaphore proceed = new Semaphore(0);
    private final Semaphore ended = new Semaphore(0);
    private final DrillSession session = new DrillSession(1, client, this::work, ended::release);
    private int cancellations;

    /** Work that ignores its cancellation, and then claims success. */
    private Attempt.Work<Command.EndDrill> work(DrillRow drill, JobRow job) {
        assertEquals(drill.job(), job.id());
        DrillRun run = drill.run().orElseThrow();
        started.add(run);
        return new Attempt.Work<Command.EndDrill>() {
            @Override
            public Command.EndDrill run() {
                proceed.acquireUninterruptibly();
                return new Command.EndDrill(run, "", false);
            }

            @Override
            public void cancel() {
                cancellations++;
            }
        };
    }

    private void schedule(String store) {
        catalog.submit(
                new Command.SetDrilledJob(
                        List.of("data"),
                        new Recurrence(Period.parse("1h"), 0),
                        new BackupTask(store, "", BackupTask.Keep.ALL),
                        0,
                        Period.parse("1d")));
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        catalog.start(1);
        catalog.submit(new Command.EndJob(catalog.job().id(), 1, true, ""));
    }

    private DrillRow row() {
        return ((Answer.Drills) client.ask(new Query.ListDrills(List.of()))).drills().getFirst();
    }

    private void finishWork() throws InterruptedException {
        proceed.release();
        ended.acquire();
    }

    @Test
    void aDrillRunsOnceAlthoughRepliesAreLost() throws InterruptedException {
        schedule("/backups");
        client.on(Command.class).loseReply();
        assertThrows(StorageException.class, session::step);
        session.step();
        finishWork();
        assertThrows(StorageException.class, session::step);
        assertFalse(session.step());

        assertEquals(1, started.size());
        assertEquals(0, cancellations);
        assertNotEquals(0, row().state().succeededMillis());
    }

    @Test
    void aDrillThatOutlivesItsSessionDoesNotCountAndTheNextWaitsForItsEnd()
            throws InterruptedException {
        schedule("/backups");
        assertTrue(session.step());
        session.step();
        catalog.submit(new Command.RemoveRunner(1, true));
        catalog.submit(new Command.RegisterRunner(1, "r1"));
        session.step();
        session.step();
        assertEquals(1, cancellations);
        assertFalse(row().state().running());

        finishWork();
        assertTrue(session.step());
        session.step();
        assertEquals(List.of(1L, 2L), started.stream().map(DrillRun::epoch).toList());
        assertEquals(0, row().state().succeededMillis());
        finishWork();
        session.step();
        assertEquals("", row().failure());
    }

    @Test
    void aMissingKeyFileOrStoreIsTheDrillsFailure(@TempDir Path directory) {
        schedule(directory.resolve("absent").toString());
        session.step();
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
                        job.recurrence(),
                        new BackupTask(
                                directory.toString(),
                                directory.resolve("absent.key").toString(),
                                BackupTask.Keep.ALL),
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
        session.step();
        DrillRun running = row().run().orElseThrow();
        RunCalls calls = new RunCalls(client, RunnerClock.SYSTEM);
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
