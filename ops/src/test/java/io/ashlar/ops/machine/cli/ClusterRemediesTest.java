package io.ashlar.ops.machine.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Period;
import io.ashlar.common.config.ShellWord;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Advice;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.Remedy;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.cli.LostBlockRemediesTest;
import io.ashlar.ops.cli.Remedies;
import io.ashlar.ops.health.Overview;
import io.ashlar.ops.host.cli.HostRemediesTest;
import io.ashlar.ops.replication.cli.ReplicationRemediesTest;
import io.ashlar.ops.testing.SealedTls;
import io.ashlar.ops.volume.cli.VolumeRemediesTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Carries out the advice for schedules and metadata peers, and checks that no kind is left out. */
class ClusterRemediesTest extends Remedies {

    /** The kinds whose remedy another test carries out, as {@code module/class#method}. */
    private static final Map<String, String> ELSEWHERE =
            Map.ofEntries(
                    Map.entry(
                            ProblemKind.BACKUP_DAMAGED.id(),
                            "ops/runner/VerificationsTest#aFlippedBitBecomesAProblemAndANotificationUntilTheBackupIsDeleted"),
                    Map.entry(
                            ProblemKind.VERIFICATION_OVERDUE.id(),
                            "ops/runner/VerificationsTest#verificationThatFallsBehindIsAProblemUnlessItIsOff"),
                    Map.entry(
                            ProblemKind.LOCKS_NOT_EXTENDED.id(),
                            "ops/runner/VerificationsTest#locksThatABackupCannotExtendAreAReminderUntilOneCan"),
                    Map.entry(
                            ProblemKind.OWNER_ABSENT.id(),
                            "metadata/catalog/OwnersTest#anOwnerThatIsNotConnectedIsAReminderUntilItReturnsOrIsReleased"),
                    Map.entry(
                            ProblemKind.CERTIFICATE_EXPIRING.id(),
                            "ops/cli/WarningsCliTest#aSharedAuthorityIsOneProblemUntilEachDaemonHasReloaded"),
                    Map.entry(
                            ProblemKind.CERTIFICATE_EXPIRED.id(),
                            "ops/cli/WarningsCliTest#anExpiredCertificateIsTheCauseOfAServerThatIsDown"),
                    Map.entry(
                            ProblemKind.TOKEN_EXPIRING.id(),
                            "ops/cli/WarningsCliTest#theAdviceReplacesAnExpiringTokenWithAnEqualOne"),
                    Map.entry(
                            ProblemKind.NOT_REDUNDANT.id(),
                            "ops/process/SetupIT#interruptedCommandsAreRepeatedAndTheClusterOutlivesItsFirstMachine"),
                    Map.entry(
                            ProblemKind.DEVICE_FILLING.id(),
                            "ops/cli/WarningsCliTest#freeingTheAdvisedSpaceEndsTheWarningOfAFillingDevice"),
                    // Only the commands that change the metadata group print this kind.
                    Map.entry(
                            ProblemKind.PEERS.id(),
                            "metadata/raft/StrengthTest#tellsWhatOneMoreLossWouldDo"),
                    Map.entry(
                            ProblemKind.RECEIVER_FAILING.id(),
                            "ops/health/cli/NotifyCliTest#aReceiverThatFailsIsRepairedAndTested"),
                    Map.entry(
                            ProblemKind.NODE_LOST.id(),
                            "ops/kubernetes/failover/NodeFailoverTest#aPodThatStaysOnALostNodeIsAProblemOfTheCluster"),
                    Map.entry(
                            ProblemKind.SHARE_DOWN.id(),
                            "ops/kubernetes/share/SharesTest#aServerThatIsNotReadyForAMinuteIsAProblemOfTheCluster"),
                    Map.entry(
                            ProblemKind.NO_SPARE_CAPACITY.id(),
                            "metadata/catalog/SpareCapacityTest#theAdvisedDeviceEndsTheWarning"));

    @ParameterizedTest
    @ValueSource(strings = {"on", "off"})
    @Covers(problems = ProblemKind.TABLES_REBUILT)
    void rebuiltTablesAreAProblemUntilTheRecoveryIsEnded(String balancer) {
        Tables tables = (Tables) site.catalog.tables();
        tables.putCluster(tables.cluster().asRebuilt());
        finding("status", "rebuilt without their schedules")
                .perform("settings --balancer", _ -> ashlar("settings --balancer " + balancer))
                .assertGone();
        assertHealthy();
    }

    @Test
    @Covers(problems = {ProblemKind.NO_BACKUP, ProblemKind.KIT_UNCONFIRMED})
    void missingProtectionIsListedInAHealthyCluster(@TempDir Path directory) throws IOException {
        create("db", 3);
        Path store = Files.createDirectory(directory.resolve("store"));
        ashlar("store add main " + store + " --save-kit " + directory.resolve("kit"));
        assertHealthy();
        finding("status", "1 volume has no recent backup (db)")
                .perform("label (backup=none)", label -> ashlar("volume label db " + label))
                .assertGone();
        finding("status", "the recovery kit of store 'main'").run("store confirm").assertGone();
    }

    @Test
    @Covers(problems = {ProblemKind.MASTER_KEY_UNSAVED, ProblemKind.NOT_ENCRYPTED})
    void theStepsAfterEncryptionWasTurnedOnAreListed(@TempDir Path directory) throws IOException {
        SealedTls.create(directory.resolve("tls"));
        environment.put("ASHLAR_TLS", directory.resolve("tls").toString());
        Path file =
                Files.writeString(
                        Files.createTempFile(directory, "", ""), "2026 " + "ab".repeat(32));
        site.changeAll(server -> server.keys.add(MasterKeys.open(file).current()));
        create("db", 3);
        ashlar("encryption import " + file);
        assertContains(ashlar("settings --encryption on"), "ashlar encryption kit FILE");
        assertContains(ashlar("settings"), "new volumes on");
        assertHealthy();
        finding("status", "no confirmed recovery kit")
                .perform(
                        "ashlar (encryption \\w+) FILE",
                        command -> ashlar(command + " " + directory.resolve("kit")))
                .assertGone();

        Advice unencrypted = finding("status", "1 volume is from before");
        assertTrue(ashlar(unencrypted.command("encryption show")).strip().endsWith("\ndb"), out);
        ashlar("volume clone db db2");
        ashlar("volume delete db --purge --yes");
        unencrypted.assertGone();
    }

    @Test
    void everyRemedyIsAValidCommandWithAControlInTheConsole() throws IOException {
        String controls =
                Files.readString(
                        Path.of(
                                "src/main/resources/io/ashlar/ops/console/manage/actions/remedies.js"));
        for (Remedy.Action action : Remedy.Action.values()) {
            Remedy remedy = new Remedy(action, List.of("a.b-c", "2").subList(0, action.arity()));
            assertComplete(remedy.toString().replaceAll("'(ashlar )?", ""));

            assertContains(controls, " " + action + ": ");
        }
        Remedy escaped = Remedy.Action.DRAIN_DEVICE.on("NAME", "/a b/$1\\\n'ashlar df'");
        assertEquals(
                "'ashlar device drain NAME /a\\ b/\\$1\\\\$'\\x0a'\\'ashlar\\ df\\''",
                escaped.toString());
    }

    @Test
    void everyKindOfFindingHasATest() throws ReflectiveOperationException, IOException {
        Set<String> missing = new TreeSet<>();
        Stream.of(Class.forName("io.ashlar.ops.health.Cause").getPermittedSubclasses())
                .forEach(cause -> missing.add(cause.getSimpleName()));
        Stream.of(VolumeFault.Kind.values()).forEach(kind -> missing.add(kind.name()));
        Stream.of(ProblemKind.values()).forEach(kind -> missing.add(kind.id()));
        Stream.of(
                        VolumeRemediesTest.class,
                        ServerRemediesTest.class,
                        HostRemediesTest.class,
                        LostBlockRemediesTest.class,
                        ReplicationRemediesTest.class,
                        ClusterRemediesTest.class)
                .flatMap(tests -> Stream.of(tests.getDeclaredMethods()))
                .flatMap(test -> Stream.ofNullable(test.getAnnotation(Covers.class)))
                .flatMap(covers ->
                        Stream.<Object[]>of(covers.causes(), covers.faults(), covers.problems())
                                .flatMap(Stream::of))
                .forEach(kind ->
                        missing.remove(
                                kind instanceof ProblemKind problem
                                        ? problem.id()
                                        : kind.toString()));
        for (Map.Entry<String, String> test : ELSEWHERE.entrySet()) {
            String[] name = test.getValue().split("#", 2);
            Path file =
                    Path.of(
                            "..",
                            name[0].split("/", 2)[0],
                            "src/test/java/io/ashlar",
                            name[0] + ".java");
            assertTrue(Files.readString(file).contains("void " + name[1] + "("), test::toString);
            missing.remove(test.getKey());
        }
        assertEquals(Set.of(), missing);
    }

    @Test
    @Covers(problems = {ProblemKind.NO_RUNNER, ProblemKind.BACKUP})
    void aRunnerIsStartedAndFailedBackupsAreRetried() {
        for (String name : List.of("a", "b", "c")) {
            create(name, 3);
            site.accept(
                    new Command.SetSchedule(
                            List.of(name),
                            ScheduleSettings.ofBackups(
                                    new Recurrence(Period.parse("1h"), 0),
                                    new BackupTask("/backups", "", BackupTask.Keep.ALL),
                                    Optional.empty()),
                            site.now()));
        }
        finding("explain", "no runner is alive")
                .perform(
                        "Start 'ashlar runner'",
                        _ -> site.accept(new Command.RegisterRunner(1, "r1")))
                .assertGone();

        site.catalog.tables().jobs().rows().forEach(job -> runJob(job.id(), "the store is full"));
        site.afterCommand =
                command -> {
                    if (command instanceof Command.RequestJob(long job, long _)) {
                        runJob(job, "");
                    }
                };
        finding("explain a", "the store is full").run("backup run").assertGone();
        finding("explain", "the store is full").commands("backup run").forEach(this::ashlar);
        assertHealthy();
    }

    @Test
    void theHoldOfAStoppedRestoreIsReleased(@TempDir Path directory) throws IOException {
        Path store = Files.createDirectory(directory.resolve("ann's $backups"));
        try (Backups backups = SampleBackups.create(store, "monday", "tuesday")) {
            backups.hold(backups.find("db", Optional.of("monday")), new UUID(7, 7), "a restore")
                    .close();
        }
        String delete = "backup delete db@monday --yes --store " + ShellWord.of(store.toString());
        Matcher advice = Pattern.compile("run 'ashlar (.*)'").matcher(ashlar(1, delete));
        assertTrue(advice.find());
        ashlar(advice.group(1));
        ashlar(delete);
    }

    @Test
    @Covers(problems = ProblemKind.SELECTOR_FAILING)
    void theVolumesOfASelectorShareOneFindingAndEachHasItsOwn() {
        for (String name : List.of("a", "b", "c")) {
            create(name, 3);
            ashlar("volume label " + name + " tier=gold");
        }
        ashlar("backup schedule --label tier=gold --every 1h --store /backups");
        site.accept(new Command.RegisterRunner(1, "r1"));
        site.catalog.tables().jobs().rows().forEach(job -> runJob(job.id(), "the store is full"));

        finding("explain c", "the scheduled backup of volume 'c'");
        finding("explain", "3 volumes")
                .run("backup schedules")
                .perform(
                        "Remove the cause",
                        _ ->
                                site.catalog
                                        .tables()
                                        .jobs()
                                        .rows()
                                        .forEach(job -> runJob(job.id(), "")))
                .assertGone();
        assertHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"explain", "explain db"})
    @Covers(problems = ProblemKind.SELECTOR_BLOCKED)
    void aBlockedVolumeGetsItsScheduleOnceFewerSnapshotsAreKept(String line) {
        create("db", 3);
        ashlar("volume label db tier=gold");
        ashlar("snapshot schedule db --every 1d --keep 200");
        assertTrue(
                ashlar("snapshot schedule --label tier=gold --every 1h --keep 100")
                        .contains("warning: selector tier=gold cannot schedule"));

        finding(line, "cannot schedule snapshots every 1h")
                .perform(
                        "lower a --keep",
                        _ -> ashlar("snapshot schedule --label tier=gold --every 1h --keep 24"))
                .assertGone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"explain", "explain db"})
    @Covers(problems = ProblemKind.DRILL)
    void aDamagedBackupIsReplacedAndDrilledAgain(String line) {
        create("db", 3);
        ashlar("backup schedule db --every 1h --drill-every 7d --store /backups");
        site.accept(new Command.RegisterRunner(1, "r1"));
        long job = site.catalog.tables().jobs().rows().getFirst().id();
        runJob(job, "");
        runDrill(job, "a pack is damaged");
        site.afterCommand =
                command -> {
                    if (command instanceof Command.RequestJob) {
                        runJob(job, "");
                    } else if (command instanceof Command.RequestDrill) {
                        runDrill(job, "");
                    }
                };

        finding(line, "a pack is damaged").run("backup run");
        finding(line, "a pack is damaged").run("backup drill").assertGone();
        assertHealthy();
    }

    private void runDrill(long job, String damage) {
        site.pass(Duration.ofSeconds(1));
        long epoch =
                site.catalog.tables().table(Schema.DRILLS).get(job).orElseThrow().state().epoch();
        DrillRun run = new DrillRun(job, epoch + 1, 1);
        site.accept(new Command.StartDrill(run));
        site.accept(new Command.EndDrill(run, damage, !damage.isEmpty()));
    }

    private void runJob(long job, String failure) {
        site.pass(Duration.ofSeconds(1));
        long epoch = site.catalog.tables().jobs().get(job).orElseThrow().state().epoch();
        site.accept(new Command.StartJob(job, epoch, 1, site.now()));
        site.settle();
        site.accept(new Command.EndJob(job, epoch + 1, failure.isEmpty(), failure));
    }

    @ParameterizedTest
    @ValueSource(strings = {"explain", "explain db"})
    @Covers(problems = ProblemKind.SCHEDULE)
    void aSnapshotScheduleRecoversOnceItsCauseIsRemoved(String line) {
        create("db", 3);
        site.accept(
                new Command.SetSchedule(
                        List.of("db"),
                        ScheduleSettings.ofSnapshots(new Recurrence(Period.parse("1h"), 0), 5),
                        0));
        site.submit(
                new Command.PlanSnapshots(
                        UUID.randomUUID(),
                        IntStream.range(0, 250)
                                .mapToObj(i -> new Command.WantedSnapshot("db", "s" + i))
                                .toList(),
                        0,
                        false));
        fireSchedule();
        Advice advice =
                finding(line, "was not taken")
                        .perform("Remove that cause", _ -> ashlar("snapshot delete db@s0"));
        advice.perform("next scheduled snapshot", _ -> fireSchedule()).assertGone();
    }

    private void fireSchedule() {
        site.pass(Duration.ofHours(1));
        site.submit(
                new Command.FireSchedule(
                        site.catalog.tables().schedules().rows().getFirst().id(),
                        site.now(),
                        site.now()));
    }

    @Test
    @Covers(problems = ProblemKind.PEER_DOWN)
    void aMetadataPeerIsStartedAgain() {
        site.peers.addAll(List.of("m2@127.0.0.1:2", "m3@127.0.0.1:3"));
        site.peersDown.add("m2@127.0.0.1:2");
        finding("explain", "does not answer the leader")
                .perform("metadata peer (\\S+) .*start it again", site.peersDown::remove);
        assertHealthy();
    }

    @ParameterizedTest
    @CsvSource({
        "UNREACHABLE, Restart it",
        "SILENT, restart the peer",
        "REFUSING, same certificate authority",
        "NEW, ''"
    })
    void theAdviceForAMetadataPeerFitsItsState(PeerState.Role role, String advice) {
        HostPort address = HostPort.parse("127.0.0.1:1");
        String todo =
                Overview.ask(site, () -> List.of(new PeerState(address, role, 0, "")))
                        .troubles()
                        .getFirst()
                        .findings()
                        .getFirst()
                        .todo();
        assertTrue(advice.isEmpty() ? todo.isEmpty() : todo.contains(advice), todo);
        assertEquals(
                List.of(),
                Overview.ask(
                                site,
                                () ->
                                        List.of(
                                                new PeerState(
                                                        address, PeerState.Role.FOLLOWER, 0, "")))
                        .troubles());
    }
}
