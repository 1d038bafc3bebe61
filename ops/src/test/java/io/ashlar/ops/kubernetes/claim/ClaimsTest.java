package io.ashlar.ops.kubernetes.claim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import csi.v1.Csi.DeleteVolumeRequest;
import csi.v1.Csi.VolumeContentSource;
import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DeletionSettings;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.kubernetes.CsiRequests;
import io.ashlar.ops.kubernetes.FakeApiServer;
import io.ashlar.ops.kubernetes.controller.Volumes;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Identity;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.NamedSnapshot;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Sharing;
import io.ashlar.ops.kubernetes.service.Zones;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Labels, schedules and events of claims, with an in-memory metadata group. */
class ClaimsTest {

    private static final String STORE = "/no/such/store";
    private static final String START_EMPTY = RestoreSource.START_EMPTY + "=true";
    private static final String SCHEDULES =
            "snapshotEvery=1h snapshotKeep=24 backupEvery=1d backupAt=02:00 backupKeep=2 backupKeepWeekly=4 backupDrillEvery=1w";

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();
    private final FaultyClient client = new FaultyClient(catalog);
    private final List<Command> commands = new ArrayList<>();

    /** The number of the command that fails, and whether it takes effect first. */
    private int failing = -1;

    private boolean onlyTheReplyIsLost;
    private ErrorCode refusal = ErrorCode.INVALID;
    private long sizeBytes = 32 << 20;
    private Instant now = Instant.EPOCH;

    /** Another process's command, which takes effect just before CreateVolume reads its result. */
    private Optional<Command> concurrent = Optional.empty();

    private final ClusterCalls cluster = new ClusterCalls(client, Optional::empty);
    private final OperationLocks locks = new OperationLocks();
    private final Restores restores =
            new Restores(
                    cluster,
                    () -> Volumes.newKey(cluster, () -> MasterKeys.NONE),
                    Duration.ofMinutes(1));
    private final EarlierBackups earlier = new EarlierBackups(cluster, Duration.ofMinutes(1));
    private final Path account;
    private final FakeApiServer api;
    private final Kubernetes kubernetes;
    private final ClaimMonitor monitor;
    private Optional<BackupStoreAccess> store =
            Optional.of(new BackupStoreAccess(STORE, Optional.empty()));

    ClaimsTest(@TempDir Path account) {
        this.account = account;
        client.on(Command.class).answer(this::submitOrFail);
        client.on(Query.ShowVolume.class).before(_ -> concurrent.ifPresent(catalog::submit));
        api = new FakeApiServer(account);
        kubernetes = new Kubernetes(api.client());
        monitor = newMonitor();
    }

    private ClaimMonitor newMonitor() {
        return new ClaimMonitor(cluster, kubernetes, restores, locks, store, () -> now);
    }

    @AfterEach
    void close() {
        api.close();
        restores.close();
    }

    private Answer submitOrFail(Command command) {
        boolean fails = commands.size() == failing;
        commands.add(command);
        if (!fails) {
            return catalog.submit(command);
        }
        if (onlyTheReplyIsLost) {
            catalog.submit(command);
        }
        throw new StorageException(refusal, "refused");
    }

    private static Map<String, String> pairs(String text) {
        Map<String, String> pairs = new HashMap<>();
        for (String pair : text.split(" ", -1)) {
            if (!pair.isEmpty()) {
                pairs.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
            }
        }
        return pairs;
    }

    private void call(String method, Message request) {
        Methods methods = new Methods();
        Claims claims =
                new Claims(
                        cluster,
                        Optional.of(kubernetes),
                        store,
                        Set.of("prod:shop", "shop:test"),
                        restores,
                        earlier);
        new Volumes(
                        cluster,
                        new Zones(cluster, false),
                        () -> MasterKeys.NONE,
                        locks,
                        claims,
                        Sharing.NONE)
                .addTo(methods);
        CsiRequests.call(methods, "csi.v1.Controller/" + method, request.toByteArray());
    }

    private Map<String, String> claim(String uid, String annotations, String parameters) {
        return api.claim("shop", "db", uid, pairs(annotations), pairs("mirrors=1 " + parameters));
    }

    private void create(String uid, Map<String, String> parameters) {
        create(uid, parameters, Optional.empty());
    }

    private void create(
            String uid, Map<String, String> parameters, Optional<VolumeContentSource> source) {
        call("CreateVolume", CsiRequests.create("pvc-" + uid, sizeBytes, parameters, source));
    }

    /** Requires that the call for the volume pvc-1 fails, and creates nothing. */
    private void assertRefused(Status status, String phrase, Map<String, String> parameters) {
        CallFailure failure = assertThrows(CallFailure.class, () -> create("1", parameters));
        assertTrue(String.valueOf(failure.getMessage()).contains(phrase), failure::getMessage);
        assertEquals(status, failure.status());
        assertEquals(List.of(), commands);
    }

    private VolumeRow volume(String name) {
        return cluster.volume(name).volume();
    }

    private List<ScheduleRow> snapshotSchedules(VolumeRow volume) {
        return cluster.ask(new Query.ListSchedules(), Answer.Schedules.class).schedules().stream()
                .filter(row -> row.volumes().equals(List.of(volume.id())))
                .toList();
    }

    private void assertScheduled(String name) {
        VolumeRow volume = volume(name);
        List<JobRow> jobs = jobs(name);
        assertEquals(
                List.of(new Recurrence(Period.parse("1d"), 7200)),
                jobs.stream().map(JobRow::recurrence).toList());
        assertEquals(STORE, jobs.getFirst().task().store());
        assertEquals(new BackupTask.Keep(2, 0, 0, 4, 0), jobs.getFirst().task().keep());
        assertEquals(
                List.of("1h 24"),
                snapshotSchedules(volume).stream()
                        .map(row -> row.every() + " " + row.keep())
                        .toList());
        assertEquals("db", volume.labels().get("csi.ashlar.io/claim"));
    }

    @Test
    void aVolumeIsLabelledWithItsClaimAndClass() {
        create("1", claim("1", "", ""));
        assertEquals(
                pairs(
                        "csi.ashlar.io/namespace=shop csi.ashlar.io/claim=db csi.ashlar.io/storage-class=gold"),
                volume("pvc-1").labels());
        assertEquals(List.of(), snapshotSchedules(volume("pvc-1")));
    }

    @Test
    void aRepeatedCallSetsTheSchedulesWhicheverCommandHasFailed() {
        create("whole", claim("whole", "", SCHEDULES));
        assertScheduled("pvc-whole");
        assertEquals(
                Period.parse("1w"),
                assertInstanceOf(Command.SetSchedule.class, commands.getLast())
                        .settings()
                        .drillEvery()
                        .orElseThrow());
        int count = commands.size();
        assertEquals(4, count);
        for (int fault = 0; fault < 2 * count; fault++) {
            String uid = "fault-" + fault;
            Map<String, String> parameters = claim(uid, "", SCHEDULES);
            commands.clear();
            failing = fault / 2;
            onlyTheReplyIsLost = fault % 2 == 1;
            Status status = assertThrows(CallFailure.class, () -> create(uid, parameters)).status();
            // After a final status, the provisioner would not delete the volume with its claim.
            assertEquals(failing == 0 ? Status.INVALID_ARGUMENT : Status.UNAVAILABLE, status);
            create(uid, parameters);
            assertScheduled("pvc-" + uid);
        }
    }

    @Test
    void aClassNamesItsOwnStoreAndUsesTheControllersKey() {
        store = Optional.of(new BackupStoreAccess(STORE, Optional.of(Path.of("/keys/backup"))));
        create("1", claim("1", START_EMPTY, "backupEvery=1d backupStore=s3://bucket/gold/"));
        assertEquals("s3://bucket/gold", catalog.job().task().store());
        assertEquals("/keys/backup", catalog.job().task().keyFile());
    }

    @Test
    void aClassCannotBackUpWithoutAKeyBesideARegisteredStore() {
        store = Optional.of(new BackupStoreAccess("main", Optional.empty()));
        assertRefused(
                Status.INVALID_ARGUMENT,
                "would not be encrypted",
                claim("1", "", "backupEvery=1d backupStore=s3://bucket/gold"));
    }

    private List<JobRow> jobs(String volume) {
        return cluster.ask(new Query.ListJobs(List.of(volume(volume).id())), Answer.Jobs.class)
                .jobs();
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 2, 3})
    void backupsMoveToANewDefaultStoreWhicheverCommandFails(int failingCommand) {
        store = Optional.of(new BackupStoreAccess("/mistyped", Optional.empty()));
        create("1", claim("1", "", SCHEDULES));
        api.volume(Identity.DRIVER, "pvc-1", "Bound", "db");
        store = Optional.of(new BackupStoreAccess(STORE, Optional.of(Path.of("/key"))));
        commands.clear();
        failing = failingCommand;

        ClaimMonitor restarted = newMonitor();
        restarted.check();
        restarted.check();

        assertScheduled("pvc-1");
        JobRow job = jobs("pvc-1").getFirst();
        assertEquals("/key", job.task().keyFile());
        assertEquals(
                Optional.of(Period.parse("1w")),
                cluster.ask(new Query.ListDrills(List.of(job.id())), Answer.Drills.class)
                        .drills()
                        .getFirst()
                        .every());
    }

    @Test
    void aScheduleForTheNewDefaultStoreIsMergedWithThatOfTheClass() {
        create("1", claim("1", "", SCHEDULES));
        BackupTask own = new BackupTask("/new", "", new BackupTask.Keep(0, 0, 0, 0, 12));
        catalog.schedule("1d", own, 0, "pvc-1");
        api.volume(Identity.DRIVER, "pvc-1", "Bound", "db");
        store = Optional.of(new BackupStoreAccess("/new", Optional.empty()));

        newMonitor().check();

        assertEquals(
                List.of(new BackupTask("/new", "", new BackupTask.Keep(2, 0, 0, 4, 12))),
                jobs("pvc-1").stream().map(JobRow::task).toList());
    }

    @Test
    void aScheduleOfSeveralVolumesDoesNotReplaceThatOfTheClass() {
        create("1", claim("1", "", SCHEDULES));
        create("2", claim("2", "", ""));
        BackupTask shared = new BackupTask("/new", "", new BackupTask.Keep(1, 0, 0, 0, 0));
        catalog.schedule("1w", shared, 0, "pvc-1", "pvc-2");
        api.volume(Identity.DRIVER, "pvc-1", "Bound", "db");
        store = Optional.of(new BackupStoreAccess("/new", Optional.empty()));
        ClaimMonitor restarted = newMonitor();

        restarted.check();

        String event = api.events.getFirst().get("message").asString();
        assertTrue(event.contains("together with other volumes"), event);
        assertEquals(
                List.of(
                        "the backup to /no/such/store is due, but no runner is alive",
                        "the backup to /new is due, but no runner is alive"),
                api.events.stream().skip(1).map(later -> later.get("message").asString()).toList());
        assertEquals(
                List.of(STORE, "/new"),
                jobs("pvc-1").stream().map(job -> job.task().store()).toList());

        catalog.submit(new Command.RemoveJob(jobs("pvc-1").getLast().id()));
        restarted.check();

        assertEquals(
                List.of(new BackupTask("/new", "", new BackupTask.Keep(2, 0, 0, 4, 0))),
                jobs("pvc-1").stream().map(JobRow::task).toList());
    }

    @Test
    void aScheduleThatCannotBeMovedIsReportedOnItsClaim() {
        create("1", claim("1", "", SCHEDULES));
        api.volume(Identity.DRIVER, "pvc-1", "Bound", "db");
        store = Optional.of(new BackupStoreAccess("/new", Optional.empty()));
        failing = commands.size() + 1;

        newMonitor().check();

        assertEquals(
                "cannot move the backup schedule to the new store: refused",
                api.events.getFirst().get("message").asString());
        assertScheduled("pvc-1");
    }

    @Test
    void aClassThatNamesTheFormerDefaultStoreKeepsIt() {
        create("1", claim("1", "", SCHEDULES + " backupStore=" + STORE));
        api.volume(Identity.DRIVER, "pvc-1", "Bound", "db");
        store = Optional.of(new BackupStoreAccess("/new", Optional.empty()));

        newMonitor().check();

        assertScheduled("pvc-1");
    }

    @Test
    void theSnapshotsOfTheClassAreDeletedWithTheClaim() {
        makeDeletionsFinal();
        create("1", claim("1", "", SCHEDULES));
        long schedule = snapshotSchedules(volume("pvc-1")).getFirst().id();
        catalog.submit(
                new Command.SetSchedule(
                        List.of("pvc-1"),
                        ScheduleSettings.ofSnapshots(new Recurrence(Period.parse("1w"), 0), 4),
                        0));
        commands.clear();
        call("DeleteVolume", DeleteVolumeRequest.newBuilder().setVolumeId("pvc-1").build());
        assertEquals(
                List.of(new Command.RemoveSchedule(schedule, true)),
                commands.stream().filter(Command.RemoveSchedule.class::isInstance).toList());
    }

    @Test
    void aProtectedVolumeLosesNothingWithItsClaim() {
        create("1", claim("1", "", SCHEDULES));
        catalog.submit(new Command.ChangeSettings("pvc-1", Map.of("deleteProtection", "true")));
        commands.clear();
        assertEquals(
                Status.FAILED_PRECONDITION,
                assertThrows(
                                CallFailure.class,
                                () ->
                                        call(
                                                "DeleteVolume",
                                                DeleteVolumeRequest.newBuilder()
                                                        .setVolumeId("pvc-1")
                                                        .build()))
                        .status());
        assertEquals(List.of(), commands);
    }

    @Test
    void thePointsOfAPromotionAreDeletedWithTheirVolume() {
        create("1", claim("1", "", ""));
        for (String name : List.of("point-" + (volume("pvc-1").id().value() + 1), "point-9999")) {
            take("pvc-1", name);
        }

        call("DeleteVolume", DeleteVolumeRequest.newBuilder().setVolumeId("pvc-1").build());

        assertEquals(
                List.of("point-9999"),
                NamedSnapshot.ofVolume(cluster, "pvc-1").stream()
                        .map(each -> each.row().name())
                        .toList());
    }

    private void makeDeletionsFinal() {
        catalog.submit(new Command.ConfigureDeletion(DeletionSettings.of(Optional.empty(), false)));
    }

    private void take(String name, String snapshot) {
        catalog.takeSnapshot(name, snapshot);
        catalog.release(volume(name).id());
    }

    @Test
    void anUndeletedVolumeHasTheSchedulesOfItsClass() {

        create("1", claim("1", "", SCHEDULES));
        VolumeId id = volume("pvc-1").id();
        call("DeleteVolume", DeleteVolumeRequest.newBuilder().setVolumeId("pvc-1").build());
        call("DeleteVolume", DeleteVolumeRequest.newBuilder().setVolumeId("pvc-1").build());
        assertFalse(exists("pvc-1"));
        catalog.submit(new Command.UndeleteVolume(id, ""));
        assertScheduled("pvc-1");
    }

    @Test
    void aScheduleThatASelectorOwnsDoesNotPreventTheDeletion() {
        makeDeletionsFinal();
        create("1", claim("1", "", SCHEDULES));
        failing = commands.size();
        refusal = ErrorCode.CONFLICT;
        call("DeleteVolume", DeleteVolumeRequest.newBuilder().setVolumeId("pvc-1").build());
        assertInstanceOf(Command.RemoveSchedule.class, commands.get(failing));
        assertEquals(Optional.empty(), cluster.findVolume("pvc-1"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    backupEvery=daily                        | 'backupEvery': 'daily' is not a period
                    backupEvery=60w                          | at most a year
                    backupevery=1d                           | 'backupevery' is unknown
                    backupDrillEvery=1w                      | 'backupDrillEvery' needs 'backupEvery'
                    backupKeep=3                             | 'backupKeep' needs 'backupEvery'
                    backupEvery=1d backupKeepDaily=0         | 'backupKeepDaily' is '0'
                    backupEvery=1d backupKeep=all            | 'backupKeep' is 'all'
                    backupEvery=1d backupAt=25:00            | 'backupAt': '25:00' is not a time
                    backupEvery=1d backupStore=backups       | 'backupStore': name an absolute path
                    backupEvery=1d backupStore=s3://a:b@c/d  | holds no credentials
                    backupEvery=1d encrypted=true            | backup.keySecretName
                    snapshotEvery=1h                         | 'snapshotEvery' needs 'snapshotKeep'
                    snapshotKeep=2                           | 'snapshotKeep' needs 'snapshotEvery'
                    snapshotEvery=1h snapshotKeep=201        | at most 200
                    """)
    void aWrongParameterIsRefusedBeforeAVolumeExists(String parameters, String phrase) {
        assertRefused(Status.INVALID_ARGUMENT, phrase, claim("1", "", parameters));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    csi.ashlar.io/restore-form=db       | INVALID_ARGUMENT    | is unknown
                    ashlar.io/restore-from=db           | INVALID_ARGUMENT    | is unknown
                    csi.ashlar.io/restore-from=         | INVALID_ARGUMENT    | must be CLAIM
                    csi.ashlar.io/restore-from=a/b/c    | INVALID_ARGUMENT    | must be CLAIM
                    csi.ashlar.io/restore-from=other/db | FAILED_PRECONDITION | backup.allowRestore
                    csi.ashlar.io/restore-from=test/db  | FAILED_PRECONDITION | backup.allowRestore
                    csi.ashlar.io/restore-from=prod/db  | NOT_FOUND           | 'prod/db': there is no directory
                    csi.ashlar.io/restore-from=db@x     | NOT_FOUND           | 'shop/db@x': there is no directory
                    """)
    void aClaimThatCannotBeRestoredGetsNoEmptyVolume(
            String annotation, Status.Code code, String phrase) {
        assertRefused(code.toStatus(), phrase, claim("1", annotation, ""));
    }

    @Test
    void aFailedRestoreIsRepeatedAfterItsAnnotationIsRemoved() {
        String phrase = "cannot restore 'shop/db'";
        assertRefused(Status.NOT_FOUND, phrase, claim("1", RestoreSource.ANNOTATION + "=db", ""));
        assertRefused(Status.NOT_FOUND, phrase, claim("1", "", ""));

        api.deleteClaim("shop", "db");
        monitor.check();
        assertEquals(Map.of(), restores.unfinished());
    }

    /** Leaves pvc-1 as a restore of 'db' that has ended, and that no call has returned. */
    private void restoreWithoutReturning() {
        create("1", claim("1", "", ""));
        catalog.label(
                "pvc-1",
                pairs(
                        "ashlar.io/restored-by=%s csi.ashlar.io/restored-from=shop/db %s=shop/db"
                                .formatted(Restores.id("pvc-1"), Restores.CLAIM_LABEL)));
    }

    private boolean exists(String volume) {
        return cluster.findVolume(volume).isPresent();
    }

    @Test
    void aRestoreThatWasNeverReturnedIsReplacedWhenItsAnnotationChanges() {
        restoreWithoutReturning();
        Map<String, String> changed = claim("1", RestoreSource.ANNOTATION + "=other", "");

        assertEquals(
                Status.NOT_FOUND,
                assertThrows(CallFailure.class, () -> create("1", changed)).status());
        assertFalse(exists("pvc-1"));
    }

    @Test
    void aRestoreWhoseClaimIsDeletedIsNotScheduledForBackups() {
        restoreWithoutReturning();
        Map<String, String> parameters = claim("1", RestoreSource.ANNOTATION + "=db", SCHEDULES);
        api.deleteClaim("shop", "db");

        create("1", parameters);

        assertEquals(List.of(), jobs("pvc-1"));
    }

    /** An operator may have finished the restore, and may use the volume. */
    @Test
    void aCompleteRestoreIsKeptAlthoughItsClaimIsGone() {
        restoreWithoutReturning();
        api.deleteClaim("shop", "db");
        monitor.check();
        now = now.plus(Duration.ofDays(1));
        monitor.check();
        restores.discard("pvc-1");

        assertTrue(exists("pvc-1"));
    }

    /** Another controller deletes a restored volume, and may have begun to restore it again. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRestoredVolumeThatIsLostDuringTheCallIsNotReturned(boolean begunAgain) {
        String restore = Restores.id("pvc-1").toString();
        String restoredBy = "ashlar.io/restored-by";
        create("1", claim("1", "", ""));
        catalog.label(
                "pvc-1", Map.of(restoredBy, restore, "csi.ashlar.io/restored-from", "shop/db"));
        Map<String, String> parameters = claim("1", RestoreSource.ANNOTATION + "=db", "");
        create("1", parameters);

        commands.clear();
        concurrent =
                Optional.of(
                        begunAgain
                                ? new Command.SetLabels(
                                        "pvc-1",
                                        Map.of(Labels.RESTORING, restore),
                                        Set.of(restoredBy))
                                : new Command.DeleteVolume("pvc-1", false));
        assertRefused(Status.ABORTED, "must begin again", parameters);
    }

    @Test
    void backupsAndRestoresNeedAStore() {
        store = Optional.empty();
        assertRefused(Status.INVALID_ARGUMENT, "backup.store", claim("1", "", "backupEvery=1d"));
        assertRefused(
                Status.FAILED_PRECONDITION,
                "backup.store",
                claim("1", "csi.ashlar.io/restore-from=db", ""));
    }

    @Test
    void noVolumeIsCreatedWhileItsClaimCannotBeRead() throws IOException {
        Map<String, String> parameters = claim("1", "", "");
        assertRefused(Status.INVALID_ARGUMENT, "--extra-create-metadata", Map.of());
        for (int status : List.of(404, 500, 302, 200)) {
            api.forcedStatus = status;
            assertRefused(Status.UNAVAILABLE, "Kubernetes API", parameters);
        }
        api.forcedStatus = 0;
        Files.writeString(account.resolve("token"), "expired");
        assertRefused(Status.UNAVAILABLE, "status 403 not allowed", parameters);
        Files.writeString(account.resolve("token"), "secret");
        create("1", parameters);
    }

    @Test
    void aDeletedClaimGetsOnlyAVolumeThatExists() {
        Map<String, String> parameters = claim("2", "", "");
        assertRefused(Status.NOT_FOUND, "no longer exists", parameters);
        create("2", parameters);
        api.deleteClaim("shop", "db");
        create("2", parameters);
        assertEquals("gold", volume("pvc-2").labels().get("csi.ashlar.io/storage-class"));
    }

    @Test
    void theVolumesOfExistingClaimsAreLabelledOnce() {
        api.volume("other.example", "log", "Bound", "foreign");
        api.volume(Identity.DRIVER, "log", "Available", "none");
        api.volume(Identity.DRIVER, "data", "Bound", "db");
        monitor.check();
        monitor.check();
        assertEquals(
                pairs(
                        "csi.ashlar.io/namespace=shop csi.ashlar.io/claim=db csi.ashlar.io/storage-class=old"),
                volume("data").labels());
        assertEquals(1, commands.size());
    }

    @Test
    void aRetainedVolumeRecordsItsReleaseUntilItIsBoundAgain() {
        api.volume(Identity.DRIVER, "data", "Released", "db");
        monitor.check();
        assertEquals(
                Map.of(ClaimName.RELEASED_LABEL, FakeApiServer.PHASE_TIME),
                volume("data").labels());

        catalog.label("data", Map.of(Restores.CLAIM_LABEL, "shop/db"));
        api.volume(Identity.DRIVER, "data", "Bound", "db");
        monitor.check();
        assertEquals(new ClaimName("shop", "db").labels("old"), volume("data").labels());
    }

    @Test
    void aFailingBackupIsReportedOnItsClaimWhileItLasts() {
        create("1", claim("1", "", "backupEvery=1d"));
        api.volume(Identity.DRIVER, "missing", "Bound", "other");
        api.volume(Identity.DRIVER, "pvc-1", "Bound", "db");
        monitor.check();
        catalog.submit(new Command.RegisterRunner(5, "runner"));
        catalog.start(5);
        catalog.submit(
                new Command.EndJob(
                        catalog.job().id(), catalog.job().state().epoch(), false, "no directory"));
        monitor.check();
        monitor.check();
        now = now.plus(Duration.ofMinutes(31));
        monitor.check();

        String failed = "the backup to /no/such/store failed, and is retried: no directory";
        assertEquals(
                List.of(
                        "the backup to /no/such/store is due, but no runner is alive",
                        failed,
                        failed),
                api.events.stream().map(event -> event.get("message").asString()).toList());
        JsonNode event = api.events.getLast();
        assertEquals("uid-db", event.at("/involvedObject/uid").asString());

        catalog.submit(new Command.RemoveJob(catalog.job().id()));
        api.events.clear();
        now = now.plus(Duration.ofHours(1));
        monitor.check();
        assertEquals(List.of(), api.events);
    }

    @Test
    void aDataSourceTakesPrecedenceOverACopiedAnnotation() {
        create("0", claim("0", "", ""));
        catalog.takeSnapshot("pvc-0", "velero");
        VolumeContentSource snapshot = CsiRequests.ofSnapshot("pvc-0@velero");

        create(
                "1",
                claim("1", RestoreSource.ANNOTATION + "=forbidden/db", ""),
                Optional.of(snapshot));

        assertEquals(volume("pvc-0").id(), volume("pvc-1").origin().orElseThrow().volume());
        assertEquals("RestoreIgnored", api.events.getFirst().get("reason").asString());
    }

    @Test
    void velerosDataMoverGetsAnEmptyVolume() {
        Map<String, String> parameters = claim("1", "", "");
        Map<String, String> copied = Map.of(RestoreSource.ANNOTATION, "forbidden/db");
        api.ownedClaim("1", "StatefulSet", copied);
        assertRefused(Status.FAILED_PRECONDITION, "may not restore", parameters);

        api.ownedClaim("1", "DataDownload", copied);
        create("1", parameters);

        assertEquals(32 << 20, volume("pvc-1").sizeBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", SCHEDULES})
    void aClaimWhoseNameHasABackupStartsEmptyOnlyIfItAsksTo(
            String parameters, @TempDir Path directory) {
        store = Optional.of(new BackupStoreAccess(directory.toString(), Optional.empty()));
        create("0", claim("0", "", parameters));
        SampleBackups.createLabelled(directory, new ClaimName("shop", "db").labels("gold"));
        String backup =
                store.get()
                        .use(cluster, _ -> {}, all -> all.list(Optional.empty()))
                        .getLast()
                        .name();
        create("0", claim("0", "", parameters)); // a repeated call
        create("2", api.claim("other", "db", "2", Map.of(), pairs("mirrors=1 " + parameters)));
        commands.clear();

        assertRefused(
                Status.FAILED_PRECONDITION,
                "restore-from=db@" + backup,
                claim("1", "", parameters));

        create("1", claim("1", START_EMPTY, parameters));
        Map<String, String> ephemeral = claim("3", "", parameters);
        api.ownedClaim("3", "Pod", Map.of());
        create("3", ephemeral);
        assertTrue(exists("pvc-1") && exists("pvc-3"));
    }

    @Test
    void aStoreWithAnotherKeyStopsOnlyTheClaimsOfClassesWithBackups(@TempDir Path directory)
            throws IOException {
        SampleBackups.createLabelled(directory, new ClaimName("shop", "db").labels("gold"));
        Path key = Files.writeString(account.resolve("key"), "0123456789".repeat(4));
        store = Optional.of(new BackupStoreAccess(directory.toString(), Optional.of(key)));

        assertRefused(Status.FAILED_PRECONDITION, "another key", claim("1", "", SCHEDULES));

        create("1", claim("1", "", ""));
        assertEquals("BackupsUnknown", api.events.getFirst().get("reason").asString());
    }

    @Test
    void aRestoredVolumeIsCreatedWithTheCompressionOfItsClass(@TempDir Path directory) {
        sizeBytes +=
                SampleBackups.createLabelled(directory, new ClaimName("shop", "db").labels("gold"));
        store = Optional.of(new BackupStoreAccess(directory.toString(), Optional.empty()));
        Map<String, String> parameters =
                claim("1", RestoreSource.ANNOTATION + "=db", "compression=zstd");
        failing = 0; // there is no server to copy to

        CallFailure failure = assertThrows(CallFailure.class, () -> create("1", parameters));

        assertTrue(
                commands.toString().contains(VolumeCompression.LABEL + "=zstd"),
                () -> commands + ": " + failure);
    }
}
