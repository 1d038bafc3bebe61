package io.ashlar.ops.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.objects.Protection;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.periodic.VerificationSync;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.StoreReference;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.ops.backup.BackupChecks;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.backup.store.BackupKey;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.RecoveryKit;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.health.notify.CatalogPeer;
import io.ashlar.ops.health.notify.Notifier;
import io.ashlar.ops.health.notify.ReceiverSettings;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.work.Poller;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Periodic verification of directory stores, in a cluster in memory. Each task takes one step. */
class VerificationsTest extends CommandRunner {
    private static final Duration HANG = Duration.ofSeconds(60);
    private static final ClusterId PREDECESSOR = new ClusterId(new UUID(7, 7));

    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();
    private final ClusterAccess access = ClusterAccess.over(cluster, Optional::empty);
    private final Path directory;
    private final Path store;
    private Consumer<BackupStoreAccess> beforeOpening = _ -> {};

    VerificationsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        store = Files.createDirectory(directory.resolve("store"));
        connectTo(cluster);
        succeeds("store add main " + store + " --save-kit " + directory.resolve("kit"));
        try (Backups backups = open()) {
            SampleBackups.add(backups, "monday", "tuesday");
        }
        sync();
    }

    private final class TestRunner {
        private final Verifications kind;
        private final Poller<VerificationRow, VerificationTask> poller;

        TestRunner(long id) {
            cluster.accept(new Command.RegisterRunner(id, "r" + id));
            var context =
                    new VerificationTask.Context(
                            access,
                            wanted -> {
                                beforeOpening.accept(wanted);
                                return wanted.open(access, false);
                            },
                            Duration.ZERO);
            kind = new Verifications(id, context);
            poller = new Poller<>("verify", cluster, kind);
        }

        void step() {
            poller.step();
            kind.worker().tasks().stream()
                    .filter(task -> !task.arguments().location().endsWith("hanging"))
                    .forEach(task -> assertTrue(task.awaitEnd(HANG)));
        }

        /** Lets time pass, and then works until nothing is due. */
        void workAfter(Duration time) {
            cluster.pass(time);
            for (long version = -1; version != versions(); ) {
                version = versions();
                step();
                step();
                step();
            }
        }
    }

    private Backups open() {
        return Backups.open(RecoveryKit.read(directory.resolve("kit")), false);
    }

    private Answer.NamedStores all() {
        return new StoreVerifications(cluster).list();
    }

    private long versions() {
        return all().verifications().stream().mapToLong(VerificationRow::version).sum();
    }

    private VerificationRow row(Path location) {
        return StoreVerifications.at(all(), location.toString());
    }

    private void sync() {
        new VerificationSync().due(cluster.tables(), all().nowMillis(), 0).forEach(cluster::accept);
    }

    private List<String> problems(ProblemKind kind) {
        return cluster.ask(new Query.ShowStatus(), Answer.Status.class).problems().stream()
                .filter(problem -> problem.is(kind))
                .map(Problem::message)
                .toList();
    }

    private String theProblem(ProblemKind kind) {
        assertEquals(1, problems(kind).size(), problems(kind)::toString);
        return problems(kind).getFirst();
    }

    /** Flips a bit in the oldest data pack of a volume. */
    private static void rot(Path volume) throws IOException {
        try (Stream<Path> packs = Files.list(volume.resolve("packs"))) {
            Path pack =
                    packs.filter(path -> path.toString().contains("-data-"))
                            .sorted()
                            .findFirst()
                            .orElseThrow();
            byte[] bytes = Files.readAllBytes(pack);
            bytes[bytes.length - 1] ^= 1;
            Files.write(pack, bytes);
        }
    }

    @Test
    void aFlippedBitBecomesAProblemAndANotificationUntilTheBackupIsDeleted() throws Exception {
        TestRunner runner = new TestRunner(1);
        succeeds("store list", "never");
        runner.workAfter(Duration.ofDays(1));
        succeeds("store list", "2026-12-24T13:10:00Z");
        succeeds("store show main", "2026-12-24T13:10:00Z");
        rot(store.resolve("db"));
        runner.workAfter(Duration.ofDays(22));
        assertEquals(List.of(), problems(ProblemKind.BACKUP_DAMAGED), "it is read once a period");

        runner.workAfter(Duration.ofDays(1));
        String message = theProblem(ProblemKind.BACKUP_DAMAGED);
        assertTrue(message.contains("backups: db@monday ("), message);
        assertTrue(notification().contains(message));

        succeeds(message.replaceAll(".*'ashlar (backup delete [^']*)'.*", "$1 --yes"));
        runner.workAfter(Duration.ofMinutes(1));
        assertEquals(List.of(), problems(ProblemKind.BACKUP_DAMAGED));
    }

    /** Returns the first message that the leader sends to a webhook. */
    private String notification() throws Exception {
        BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
        HttpServer hook =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        hook.createContext(
                "/",
                exchange -> {
                    bodies.add(
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8));
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        hook.start();
        try {
            String url = "http://127.0.0.1:" + hook.getAddress().getPort() + "/";
            var settings =
                    new ReceiverSettings(
                            ReceiverSettings.Kind.WEBHOOK, url, List.of(), "", "", "", "", 60);
            var receiver = settings.toRow("admins", Optional.empty());
            cluster.accept(new Command.AddReceiver(receiver));
            cluster.accept(
                    new Command.RecordDelivery(
                            receiver.name(),
                            receiver.id(),
                            new Delivery(List.of(), "", receiver.testsRequested())));
            CatalogPeer peer = new CatalogPeer(cluster, cluster.tables());
            Notifier notifier = new Notifier("m1", directory, peer, Optional::empty);
            notifier.poll(0);
            notifier.poll(Duration.ofMinutes(1).toNanos());
            return Objects.requireNonNull(bodies.poll(HANG.toSeconds(), TimeUnit.SECONDS));
        } finally {
            hook.stop(0);
        }
    }

    @Test
    void aManualVerificationBeginsAndEndsTheProblemWithoutARunner() throws IOException {
        rot(store.resolve("db"));
        fails("1 of 1 backups are damaged", "backup verify db@monday");
        succeeds("backup verify db@tuesday");
        assertTrue(theProblem(ProblemKind.BACKUP_DAMAGED).contains("db@monday"));
        succeeds("store list", "never (damaged)");

        succeeds("backup delete db@monday --yes");
        succeeds("backup verify");
        assertEquals(List.of(), problems(ProblemKind.BACKUP_DAMAGED));
        assertFalse(succeeds("store list").contains("never"));
        new CommandRunner().ashlar("backup verify --kit " + directory.resolve("kit"));
    }

    @Test
    void aVerificationOfEarlierVersionsIsNotRecorded() throws IOException {
        rot(store.resolve("db"));
        String earlier =
                StoreReference.asOf(Instant.EPOCH.toString(), StoreReference.toStore("main"));

        try (Backups backups = open()) {
            new BackupChecks(cluster, new BackupStoreAccess(store.toString(), earlier), backups)
                    .verify(Optional.empty());
        }

        assertEquals(List.of(), problems(ProblemKind.BACKUP_DAMAGED));
        succeeds("store list", "never");
    }

    @Test
    void aVolumeThatCannotBeOpenedInARegisteredStoreIsDamaged() throws IOException {
        Path label = store.resolve("db/store.json");
        Files.writeString(label, Files.readString(label).replaceFirst("(\"format\" *: *)1", "$13"));

        new TestRunner(1).workAfter(Duration.ofDays(1));

        assertContains(theProblem(ProblemKind.BACKUP_DAMAGED), "db@monday");
    }

    @Test
    void aVolumeThatIsNotAccessibleIsAProblemAndTheNextIsStillVerified() throws IOException {
        try (Backups backups = open()) {
            SampleBackups.addOf(backups, PREDECESSOR, "web", "old");
        }
        rot(store.resolve("web"));
        // A link to itself fails for root too, unlike missing permissions.
        Path packs = store.resolve("db/packs");
        Path away = Files.move(packs, directory.resolve("away"));
        Files.createSymbolicLink(packs, packs);
        TestRunner runner = new TestRunner(1);
        runner.workAfter(Duration.ofDays(1));
        List<String> found = problems(ProblemKind.BACKUP_DAMAGED);
        assertContains(found.toString(), "'db' in store 'main' are not accessible", "web@old");

        Files.delete(packs);
        Files.move(away, packs);
        runner.workAfter(Duration.ofMinutes(2));
        succeeds("backup verify db@monday");
        assertEquals(found, problems(ProblemKind.BACKUP_DAMAGED), "db@tuesday is still unread");
        rot(store.resolve("db"));
        fails("1 of 1 backups are damaged", "backup verify db@monday");
        assertEquals(found, problems(ProblemKind.BACKUP_DAMAGED), "even after other damage");
        succeeds("backup delete db@monday --yes");
        runner.workAfter(Duration.ofMinutes(2));
        assertEquals(found, problems(ProblemKind.BACKUP_DAMAGED), "and after that has ended");

        succeeds(found.getFirst().replaceAll(".*'ashlar (backup verify [^']*)'.*", "$1"));
        assertContains(theProblem(ProblemKind.BACKUP_DAMAGED), "web@old");
    }

    @Test
    void locksThatABackupCannotExtendAreAReminderUntilOneCan() {
        backUpWith(Protection.of(Protection.Kind.UNKNOWN));
        succeeds("status", "store 'main' is unknown, so no lock is extended");
        backUpWith(Protection.of(Protection.Kind.NO_RETENTION));
        succeeds("status", "has no default retention");
        backUpWith(new Protection(Protection.Kind.COMPLIANCE, Duration.ofDays(40)));
        assertFalse(succeeds("status").contains("protection of store"));
    }

    private void backUpWith(Protection protection) {
        try (Backups backups = SampleBackups.protectedBy(protection)) {
            new StoreVerifications(cluster).extendLocks(backups, store + "/./", List.of("db"));
        }
    }

    @Test
    void verificationThatFallsBehindIsAProblemUnlessItIsOff() throws IOException {
        cluster.pass(Duration.ofDays(30));
        assertEquals(List.of(), problems(ProblemKind.VERIFICATION_OVERDUE));
        cluster.pass(Duration.ofSeconds(1));
        assertTrue(theProblem(ProblemKind.VERIFICATION_OVERDUE).contains("no runner is alive"));

        Path elsewhere = Files.move(store, directory.resolve("elsewhere"));
        Files.createDirectory(store);
        TestRunner runner = new TestRunner(1);
        runner.workAfter(Duration.ZERO);
        assertTrue(theProblem(ProblemKind.VERIFICATION_OVERDUE).contains("lacks the marker"));
        Files.delete(store);
        Files.move(elsewhere, store);
        runner.workAfter(Duration.ofMinutes(2));
        assertEquals(List.of(), problems(ProblemKind.VERIFICATION_OVERDUE));

        succeeds("store verification main --every off --bandwidth 1MiB", "off", "1MiB/s");
        long before = versions();
        runner.workAfter(Duration.ofDays(99));
        assertEquals(before, versions());
        assertEquals(List.of(), problems(ProblemKind.VERIFICATION_OVERDUE));
        fails("no schedule uses it", "store verification " + directory + " --every 1d");
        fails(2, "is not a period", "store verification main --every 0");
    }

    @Test
    void oneRunnerHasAStoreAndAnotherResumesAfterItsDeath() throws IOException {
        try (Backups backups = open()) {
            SampleBackups.addOf(backups, PREDECESSOR, "web", "old");
        }
        TestRunner first = new TestRunner(1);
        TestRunner second = new TestRunner(2);
        cluster.pass(Duration.ofDays(1));
        first.step();
        first.step();
        second.step();
        second.step();
        assertEquals(List.of(), second.kind.worker().tasks());

        rot(store.resolve("db"));
        rot(store.resolve("web"));
        cluster.accept(new Command.RemoveRunner(1, true));
        second.workAfter(Duration.ZERO);
        assertTrue(theProblem(ProblemKind.BACKUP_DAMAGED).contains("web@old"), "db was done");
        assertEquals(all().nowMillis(), row(store).verifiedMillis());
    }

    @Test
    void aHangingStoreDelaysNoOther() throws IOException {
        Path hanging = Files.createDirectory(directory.resolve("hanging"));
        cluster.schedule("data", hanging.toString(), all().nowMillis());
        sync();
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        beforeOpening =
                wanted -> {
                    if (wanted.location().equals(hanging.toString())) {
                        var _ = answer.join();
                    }
                };
        try {
            new TestRunner(1).workAfter(Duration.ofDays(1));
            assertTrue(row(hanging).claim().running());
            assertEquals(all().nowMillis(), row(store).verifiedMillis());
        } finally {
            answer.completeExceptionally(new IOException("the test has ended"));
        }
    }

    @Test
    void aScheduledStoreIsReadWithTheKeysOfItsSchedulesAndNoOthers() throws IOException {
        Path shared = Files.createDirectory(directory.resolve("shared"));
        for (String volume : List.of("data", "foreign", "log", "unlabelled")) {
            Path key = Files.createTempFile(directory, "key", "");
            Files.writeString(key, BackupKey.generate());
            try (Backups backups =
                    Backups.open(shared.toString(), Optional.of(BackupKey.read(key)))) {
                SampleBackups.addOf(backups, PREDECESSOR, volume, "old");
            }
            if (cluster.volumes().contains(volume)) {
                var task = new BackupTask(shared.toString(), key.toString(), BackupTask.Keep.ALL);
                cluster.schedule("1d", task, all().nowMillis(), volume);
            }
        }
        Files.delete(shared.resolve("unlabelled/store.json"));
        rot(shared.resolve("log"));
        sync();
        new TestRunner(1).workAfter(Duration.ofDays(1));
        String message = theProblem(ProblemKind.BACKUP_DAMAGED);
        assertTrue(message.contains("repair log --store " + shared + " --key "), message);
        assertEquals(all().nowMillis(), row(shared).verifiedMillis());

        succeeds("backup unschedule data");
        succeeds("backup unschedule log");
        sync();
        assertEquals(1, all().verifications().size());
    }

    @Test
    void damageThatDidNotFitIntoTheRowAppearsOnceThereIsRoom() throws IOException {
        rot(store.resolve("db"));
        fails("are damaged", "backup verify");
        new StoreVerifications(cluster)
                .change(
                        store.toString(),
                        (row, _) -> {
                            VerificationRow next = row.withDamage("db", Optional.empty());
                            for (int n = 0; n <= VerificationRow.MAX_DAMAGED_VOLUMES; n++) {
                                var gone =
                                        new VerificationRow.Damage(
                                                "v" + n, "", 9, List.of("b"), "", List.of(), 1);
                                next = next.withDamage(gone.volume(), Optional.of(gone));
                            }
                            return next;
                        });
        List<String> listed = problems(ProblemKind.BACKUP_DAMAGED);
        assertEquals(ProblemKind.MAX_LISTED, listed.size());
        assertTrue(listed.getFirst().matches(".*v0@b and 8 more.*at least 64 volumes"));
        new TestRunner(1).workAfter(Duration.ofMinutes(1));
        assertTrue(theProblem(ProblemKind.BACKUP_DAMAGED).contains("db@monday"));
        assertFalse(row(store).moreDamage());
    }
}
