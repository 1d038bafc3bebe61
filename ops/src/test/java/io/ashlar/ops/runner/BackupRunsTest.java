package io.ashlar.ops.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.store.BackupOwner;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.backup.store.StoreActivity;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.work.Poller;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A runner against the real catalog, with a store that records calls and fails on request. */
@Timeout(60)
class BackupRunsTest {

    private static final long ID = 1;
    private static final long SPARE = RunnerRow.partnerOf(ID);
    private static final BackupTask.Keep THREE = new BackupTask.Keep(3, 0, 0, 0, 0);

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<BackupOwner> owners = new CopyOnWriteArrayList<>();
    private final Map<String, Runnable> during = new ConcurrentHashMap<>();
    private final Map<String, Long> stored = new ConcurrentHashMap<>();
    private final Map<Long, Boolean> busy = new ConcurrentHashMap<>();
    private final AtomicLong nanos = new AtomicLong();

    private final RunnerClock clock =
            new RunnerClock() {
                @Override
                public long nanos() {
                    return nanos.get();
                }

                @Override
                public void pause(Duration time) {
                    nanos.addAndGet(time.toNanos());
                }
            };

    private final FaultyClient metadata = new FaultyClient(catalog);

    private final class Store implements Destination {
        private void call(String what) {
            calls.add(what);
            StoreActivity.current()
                    .change(() -> {
                        Objects.requireNonNullElse(during.remove(what), (Runnable) () -> {}).run();
                        return true;
                    });
        }

        @Override
        public String save(SnapshotSource source, DoubleConsumer progress) {
            call("save " + source.volume().volume().name());
            stored.put(source.volume().volume().name(), source.snapshot().atMillis());
            owners.add(SampleBackups.ownerOf(source));
            Optional.ofNullable(during.remove("read")).ifPresent(Runnable::run);
            return "backup";
        }

        @Override
        public OptionalLong newestMillis(VolumeRow volume) {
            Objects.requireNonNullElse(during.remove("list " + volume.name()), (Runnable) () -> {})
                    .run();
            return Stream.ofNullable(stored.get(volume.name())).mapToLong(Long::longValue).max();
        }

        @Override
        public void saveRecord() {}

        @Override
        public void saveTables(byte[] export) {
            assertTrue(new String(export, StandardCharsets.UTF_8).contains("\"sha256\""));
            call("tables");
        }

        @Override
        public void prune(BackupTask.Keep keep, Set<Long> schedules) {
            call("prune " + keep.last());
        }

        @Override
        public void extendLocks() {
            Optional.ofNullable(during.remove("locks")).ifPresent(Runnable::run);
        }

        @Override
        public void close() {
            call("close");
        }
    }

    private final TableExports exports = new TableExports(clock);
    private final BackupRuns runs =
            new BackupRuns(
                    ID,
                    "r1",
                    new BackupJob.Context(
                            metadata, Optional.empty(), (_, _) -> new Store(), exports, clock),
                    Duration.ZERO,
                    new Metrics(),
                    () -> {});
    private final Poller<JobRow, BackupJob> poller = new Poller<>("test", metadata, runs);

    BackupRunsTest() {
        metadata.on(Query.RunnerHeartbeat.class)
                .before(beat -> busy.put(beat.runner(), beat.busy()));
    }

    private void schedule(BackupTask.Keep keep, String... volumes) {
        catalog.schedule("1h", new BackupTask("/backups", "", keep), 0, volumes);
    }

    private void startRun() {
        poller.step();
        catalog.start(ID);
        poller.step();
    }

    private void awaitEnd(long session) {
        assertTrue(runs.worker().find(session).orElseThrow().awaitEnd(Duration.ofMinutes(1)));
    }

    private void awaitAll() {
        runs.worker().running().forEach(run -> assertTrue(run.awaitEnd(Duration.ofMinutes(1))));
    }

    private JobState finishRun() {
        awaitEnd(ID);
        poller.step();
        assertFalse(catalog.job().state().running());
        assertEquals(List.of(), catalog.snapshots());
        return catalog.job().state();
    }

    private JobState completeRun() {
        startRun();
        return finishRun();
    }

    private void failAt(String call) {
        during.put(
                call,
                () -> {
                    throw new StorageException(ErrorCode.NO_SPACE, "the store is full");
                });
    }

    /** Starts a run that stays in its backup until the result is released, interrupted or not. */
    private Semaphore startBlockedRun() throws InterruptedException {
        Semaphore entered = new Semaphore(0);
        Semaphore release = new Semaphore(0);
        during.put(
                "save data",
                () -> {
                    entered.release();
                    release.acquireUninterruptibly();
                    calls.add("interrupted " + Thread.interrupted());
                });
        startRun();
        entered.acquire();
        return release;
    }

    @Test
    void savesEachVolumeThenExportsTheTablesThenPrunes() throws Exception {
        schedule(THREE, "data", "log");
        assertEquals("", completeRun().failure());
        assertEquals(List.of("save data", "save log", "tables", "prune 3", "close"), calls);
        assertEquals(
                2,
                ((Answer.Jobs) catalog.ask(new Query.ListJobs(catalog.job().volumes())))
                        .backups()
                        .size());
    }

    @Test
    void locksThatCannotBeExtendedAreReportedAlthoughTheBackupIsStored() throws Exception {
        schedule(THREE, "data");
        failAt("locks");
        JobState state = completeRun();
        assertEquals("the locks were not extended: the store is full", state.failure());
        assertEquals(0, state.failures());
    }

    @Test
    void prunesNothingWithoutARetention() throws Exception {
        schedule(BackupTask.Keep.ALL, "data");
        completeRun();
        assertEquals(List.of("save data", "tables", "close"), calls);
    }

    @Test
    void aFailedVolumeDoesNotStopTheOthersAndNothingIsPruned() throws Exception {
        schedule(THREE, "data", "log");
        failAt("save data");
        JobState state = completeRun();
        assertEquals("volume 'data': the store is full", state.failure());
        assertEquals(1, state.failures());
        assertEquals(List.of("save data", "save log", "tables", "close"), calls);
    }

    @Test
    void retriesAddNoBackupsOfTheVolumesThatWork() throws Exception {
        schedule(THREE, "data", "log");
        for (int run = 0; run < 2; run++) {
            failAt("save log");
            completeRun();
        }
        assertEquals("", completeRun().failure());
        assertEquals(
                List.of("save data", "save log", "save log", "save log", "save data"),
                calls.stream().filter(call -> call.startsWith("save")).toList());
    }

    @Test
    void retriesAddNoBackupsIfTheFailingVolumeHasOneFromThisPeriod() throws Exception {
        schedule(THREE, "data", "log");
        completeRun();
        calls.clear();
        for (int run = 0; run < 3; run++) {
            catalog.pass(Duration.ofSeconds(1));
            failAt("save log");
            completeRun();
        }
        assertEquals("", completeRun().failure());
        assertEquals(
                List.of("save data", "save log", "save log", "save log", "save log", "save data"),
                calls.stream().filter(call -> call.startsWith("save")).toList());
    }

    @Test
    void aRetryThatCannotListTheStoreFailsAndPrunesNothing() throws Exception {
        schedule(THREE, "data");
        for (String call : List.of("save data", "list data")) {
            failAt(call);
            assertEquals("the store is full", completeRun().failure());
        }
        assertEquals(List.of("save data", "close", "close"), calls);
    }

    @Test
    void threeFailingVolumesDoNotBlockTheFourthForEver() throws Exception {
        for (String name : List.of("c", "d")) {
            catalog.createVolume(name);
        }
        schedule(THREE, "data", "log", "c", "d");
        for (int run = 0; run < 2; run++) {
            Stream.of("data", "log", "c").forEach(name -> failAt("save " + name));
            completeRun();
        }
        assertEquals(Set.of("d"), stored.keySet());
    }

    @Test
    void aJobThatKeepsLosingItsRunnerBacksOff() {
        schedule(THREE, "data");
        List<Boolean> immediate = new ArrayList<>();
        for (long runner = 2; runner < 5; runner++) {
            catalog.submit(new Command.RegisterRunner(runner, "r" + runner));
            catalog.start(runner);
            catalog.submit(new Command.RemoveRunner(runner, true));
            immediate.add(catalog.job().state().requested());
        }
        assertEquals(List.of(true, true, false), immediate);
    }

    @Test
    void anErrorOfTheJvmEndsTheRunAndNotTheRunner() throws Exception {
        schedule(THREE, "data");
        during.put(
                "save data",
                () -> {
                    throw new OutOfMemoryError("planted");
                });
        assertEquals("java.lang.OutOfMemoryError: planted", completeRun().failure());
        assertEquals("", completeRun().failure());
    }

    @Test
    void aFailedExportIsReportedAndTheBackupCounts() throws Exception {
        schedule(THREE, "data");
        failAt("tables");
        JobState state = completeRun();
        assertEquals("the mapping tables were not exported: the store is full", state.failure());
        assertEquals(0, state.failures());
        assertTrue(calls.contains("prune 3"));
    }

    @Test
    void aRetentionThatWasRaisedDuringTheRunApplies() throws Exception {
        schedule(THREE, "data");
        during.put("save data", () -> schedule(new BackupTask.Keep(30, 0, 0, 0, 0), "data"));
        completeRun();
        assertEquals(List.of("save data", "tables", "prune 30", "close"), calls);
    }

    @Test
    void lostRepliesRepeatNoBackup() throws Exception {
        schedule(THREE, "data");
        during.put("save data", () -> metadata.on(Command.class).times(3).loseReply());
        startRun();
        awaitAll();
        metadata.on(Command.class).times(1).loseReply();
        assertThrows(StorageException.class, poller::step);
        poller.step();
        assertEquals(List.of("save data", "tables", "prune 3", "close"), calls);
        assertEquals(
                catalog.job().state().startedMillis(), catalog.job().state().succeededMillis());
    }

    @Test
    void aDeposedRunnerThatHasNotNoticedRecordsAndPrunesNothing() throws Exception {
        schedule(THREE, "data");
        Semaphore release = startBlockedRun();
        catalog.submit(new Command.RemoveRunner(ID, true));
        catalog.submit(new Command.RegisterRunner(2, "r2"));
        catalog.start(2);
        release.release();
        awaitAll();
        poller.step();
        poller.step();
        assertEquals(List.of("save data", "interrupted false", "close"), calls);
        assertTrue(catalog.job().state().runningIn(2));
        assertEquals(1, catalog.snapshots().size());
        assertEquals(2, jobs().runners().size());
    }

    @Test
    void aRemovedScheduleThatHangsDelaysNoOtherAndChangesNothingLater() throws Exception {
        schedule(THREE, "data");
        Semaphore release = startBlockedRun();
        catalog.submit(new Command.RemoveJob(catalog.job().id()));
        schedule(THREE, "log");
        assertEquals("", completeRun().failure());
        assertFalse(runs.reading(0).busy());
        assertEquals(1, runs.reading(0).cancelledRuns());
        calls.clear();
        release.release();
        awaitAll();
        assertEquals(List.of("interrupted true", "close"), calls);
    }

    private Answer.Jobs jobs() {
        return (Answer.Jobs) catalog.ask(new Query.ListJobs(List.of()));
    }

    private List<Long> sessionIds() {
        return jobs().runners().stream().map(RunnerRow::id).sorted().toList();
    }

    /**
     * Starts a run that is blocked until the result is released, and lets the spare session open.
     */
    private Semaphore openSpare() throws InterruptedException {
        schedule(THREE, "data");
        schedule(THREE, "log");
        Semaphore entered = new Semaphore(0);
        Semaphore release = new Semaphore(0);
        during.put(
                "save data",
                () -> {
                    entered.release();
                    release.acquireUninterruptibly();
                });
        poller.step();
        catalog.start(jobs().jobs().getFirst(), ID);
        poller.step();
        entered.acquire();
        poller.step();
        assertEquals(List.of(ID), sessionIds());

        clock.pause(StoreActivity.BLOCKED_AFTER);
        poller.step();
        poller.step();
        assertEquals(List.of(ID, SPARE), sessionIds());
        assertEquals(Map.of(ID, true, SPARE, false), busy);
        return release;
    }

    @Test
    void aBlockedRunDelaysNoOtherAndContinuesWhenItsStoreAnswers() throws Exception {
        Semaphore release = openSpare();
        catalog.start(jobs().jobs().getLast(), SPARE);
        poller.step();
        awaitEnd(SPARE);
        poller.step();
        assertEquals(Set.of("log"), stored.keySet());
        assertFalse(jobs().jobs().getLast().state().running());

        release.release();
        awaitAll();
        poller.step();
        poller.step();
        assertEquals(List.of(ID), sessionIds());
        jobs().jobs().forEach(job -> assertEquals("", job.state().failure()));
        assertEquals(Set.of("data", "log"), stored.keySet());
    }

    @Test
    void aJobThatIsAssignedToAClosingSpareSessionIsCompleted() throws Exception {
        openSpare().release();
        awaitAll();
        poller.step();
        assertEquals(true, busy.get(SPARE));

        catalog.start(jobs().jobs().getLast(), SPARE);
        poller.step();
        awaitEnd(SPARE);
        poller.step();
        poller.step();
        assertEquals(List.of(ID), sessionIds());
        assertEquals("", jobs().jobs().getLast().state().failure());
        assertEquals(Set.of("data", "log"), stored.keySet());
    }

    @Test
    void aRunnerThatShutsDownEndsBothSessions() throws Exception {
        Semaphore release = openSpare();
        Poller.closeAll(List.of(poller), Duration.ZERO);
        release.release();
        assertEquals(List.of(), sessionIds());
    }

    @Test
    void noRunStartsBesideTooManyCancelledOnes() throws Exception {
        List<Semaphore> releases = new ArrayList<>();
        for (int run = 0; run <= BackupRuns.MAX_CANCELLED; run++) {
            schedule(THREE, "data");
            releases.add(startBlockedRun());
            catalog.submit(new Command.RemoveJob(catalog.job().id()));
        }
        schedule(THREE, "log");

        assertEquals(
                "runner 'r1' is still busy with 4 cancelled backups: restart it if this lasts",
                completeRun().failure());
        releases.forEach(Semaphore::release);
        awaitAll();
        assertEquals("", completeRun().failure());
    }

    @Test
    void aRequestThatTheGroupNeverAnswersFailsTheRun() throws Exception {
        schedule(THREE, "data");
        var outage = metadata.on(Command.class).times(1000);
        during.put("save data", outage::loseReply);
        startRun();
        awaitAll();
        outage.end();
        poller.step();

        String failure = catalog.job().state().failure();
        assertTrue(failure.contains("has not answered a request for 15 minutes"), failure);
    }

    @Test
    void aRunnerThatShutsDownHandsItsJobBackAtOnce() throws Exception {
        schedule(THREE, "data");
        Semaphore release = startBlockedRun();
        Poller.closeAll(List.of(poller), Duration.ZERO);
        release.release();
        assertTrue(catalog.job().state().requested());
        assertEquals(List.of(), catalog.snapshots());
    }

    @Test
    void jobsThatShareAStoreShareAnExport() {
        schedule(THREE, "data");
        JobRow first = catalog.job();
        JobRow second = first.with(first.id() + 1, first.volumes(), first.settings());
        exports.stored(first);
        assertTrue(exports.due(first));
        assertFalse(exports.due(second));
        clock.pause(Duration.ofMinutes(15));
        assertTrue(exports.due(second));
    }

    @Test
    void backupsAreTheOperatorsOnceTheirScheduleIsProtected() throws Exception {
        schedule(THREE, "data", "log");
        during.put("save data", () -> catalog.submit(new Command.ProtectJob(catalog.job().id())));
        assertEquals("", completeRun().failure());
        assertEquals(List.of(BackupOwner.UNKNOWN, BackupOwner.OPERATOR), owners);
    }

    @Test
    void aLongRunDelaysNoOtherAlthoughItsStoreAnswers() throws Exception {
        schedule(THREE, "data");
        schedule(THREE, "log");
        Semaphore entered = new Semaphore(0);
        Semaphore release = new Semaphore(0);
        during.put(
                "read",
                () -> {
                    entered.release();
                    release.acquireUninterruptibly();
                });
        poller.step();
        catalog.start(jobs().jobs().getFirst(), ID);
        poller.step();
        entered.acquire();
        clock.pause(RunnerRow.LONG_RUN.minusSeconds(1));
        poller.step();
        assertEquals(List.of(ID), sessionIds());

        clock.pause(Duration.ofSeconds(1));
        poller.step();
        catalog.start(jobs().jobs().getLast(), SPARE);
        poller.step();
        awaitEnd(SPARE);
        assertTrue(stored.containsKey("log"));
        release.release();
        awaitAll();
    }
}
