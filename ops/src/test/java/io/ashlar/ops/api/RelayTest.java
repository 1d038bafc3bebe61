package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.common.config.Period;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.codec.CommandCodec;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobState;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.SystemLabel;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeVersion;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.ops.apiclient.ApiConnection;
import io.ashlar.ops.apiclient.relay.RelayClient;
import io.ashlar.ops.apiclient.relay.RelayMessages;
import io.ashlar.ops.cluster.EventHistory;
import io.ashlar.ops.volume.VolumeSettingsChange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The relay gives a token no more than the public routes do, and survives their failures. */
class RelayTest {
    private static final Recurrence DAILY = new Recurrence(Period.parse("1d"), 0);

    @AutoClose private final TestApi api;
    @AutoClose private final RelayClient admin;
    @AutoClose private final RelayClient tenant;
    private final String secret;
    private final Path directory;

    RelayTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        Path keys =
                Files.writeString(
                        directory.resolve("keys"),
                        "main "
                                + Base64.getEncoder().encodeToString(Sha256.digest().digest())
                                + "\n");
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        api = new TestApi(directory, Optional.of(keys));
        api.cluster.useMasterKeys(MasterKeys.open(keys));
        secret = api.cluster.token("root", Role.ADMIN, "", Quota.NONE);
        admin = client(secret, api.url());
        tenant =
                client(
                        api.cluster.token("tenant", Role.VOLUMES, "a-", new Quota(1L << 30, 0)),
                        api.url());
        api.createWithSnapshot("a-1", "b-secret");
    }

    private static RelayClient client(String token, String... urls) {
        return new RelayClient(List.of(urls), token, Optional::empty);
    }

    private static Command.CreateVolume creation(String name, long bytes, VolumePolicy policy) {
        return new Command.CreateVolume(UUID.randomUUID(), name, bytes, 0, policy);
    }

    private static Command schedule(String store, String key) {
        return new Command.SetSchedule(
                List.of("a-1"),
                ScheduleSettings.ofBackups(
                        DAILY, new BackupTask(store, key, BackupTask.Keep.ALL), Optional.empty()),
                0);
    }

    private static void assertRejected(ErrorCode code, Answer answer) {
        assertEquals(
                code, assertInstanceOf(Answer.Rejected.class, answer).code(), answer::toString);
    }

    private static void assertFails(String reason, Runnable request) {
        String message =
                String.valueOf(assertThrows(StorageException.class, request::run).getMessage());
        assertTrue(message.contains(reason), message);
    }

    private VolumeRow row(String name) {
        return api.cluster.volume(name).volume();
    }

    @Test
    void evenAnAdministratorCannotActAsADaemonOrAJob() {
        Command step = new Command.RecordRequest("a-1", "a false event");
        for (Command command :
                List.of(
                        step,
                        new Command.IfMatch(
                                "a-1", List.of(VolumeVersion.of(row("a-1")).tag()), step),
                        new Command.RevokeToken("tenant"),
                        new Command.ReleaseHold(UUID.randomUUID()),
                        new Command.OnBehalf(1, Optional.empty(), Optional.empty(), step))) {
            assertRejected(ErrorCode.DENIED, admin.submit(command));
        }
        for (Query query :
                List.of(
                        new Query.ListTokens(),
                        new Query.ListRemotes(),
                        new Query.CopyTables(UUID.randomUUID(), 0),
                        new Query.Heartbeat(new ServerId("server-1"), 1, ServerReport.NONE))) {
            assertRejected(ErrorCode.DENIED, admin.ask(query));
        }
    }

    @Test
    void rolesPrefixesQuotasAndReservedLabelsHold() {
        VolumePolicy policy = VolumeSettings.DEFAULT_POLICY;
        assertRejected(ErrorCode.OVER_QUOTA, tenant.submit(creation("a-2", 2L << 30, policy)));
        for (Command command :
                List.of(
                        creation("b-2", 512, policy),
                        creation("a-2", 512, policy).withLabels(Map.of("csi.ashlar.io/claim", "x")),
                        new Command.GrowVolume(row("b-secret").id(), 2 << 20),
                        new Command.DrainServer(new ServerId("server-1"), true),
                        new Command.IfMatch(
                                "b-secret", List.of(), new Command.DeleteSnapshot("a-1", "s")))) {
            assertRejected(ErrorCode.DENIED, tenant.submit(command));
        }
        String reserved = SystemLabel.RESTORING.key();
        assertRejected(
                ErrorCode.INVALID,
                admin.submit(new Command.SetLabels("a-1", Map.of(reserved, "x"), Set.of())));
        assertRejected(
                ErrorCode.INVALID,
                admin.submit(new Command.SetLabels("a-1", Map.of(), Set.of(reserved))));
        assertRejected(ErrorCode.DENIED, tenant.ask(new Query.WantReconnect("b-secret", 1)));
        assertRejected(
                ErrorCode.DENIED, tenant.ask(new Query.WantHandover("b-secret", Optional.empty())));
        try (RelayClient viewer =
                        client(api.cluster.token("v", Role.VIEWER, "", Quota.NONE), api.url());
                RelayClient remote =
                        client(
                                api.cluster.token(
                                        "r",
                                        Role.REPLICATION,
                                        RemoteRow.tokenPrefix("dr"),
                                        Quota.NONE),
                                api.url())) {
            assertFails("the role volumes", () -> viewer.submit(creation("a-2", 512, policy)));
            assertRejected(ErrorCode.DENIED, viewer.ask(new Query.WantReconnect("a-1", 1)));
            assertFails("the role viewer", () -> remote.ask(new Query.ListServers()));
        }
    }

    @Test
    void aScheduleUsesOnlyTheOfferedStores() {
        assertRejected(ErrorCode.NOT_FOUND, admin.submit(schedule(directory + "/other", "")));
        assertRejected(ErrorCode.DENIED, admin.submit(schedule("main", directory + "/script")));
        assertInstanceOf(Answer.Jobs.class, tenant.submit(schedule("main", "")));
        assertEquals(directory.toString(), api.cluster.job().task().store());
        tenant.submit(new Command.ProtectJob(api.cluster.job().id()));
        assertEquals(
                new Answer.Done(), tenant.submit(new Command.RemoveJob(api.cluster.job().id())));

        api.cluster.schedule("a-1", "/vault", 0);
        long id = api.cluster.job().id();
        for (Command command :
                List.of(
                        new Command.RemoveJob(id),
                        new Command.RequestJob(id, 0),
                        new Command.RequestDrill(id, 0))) {
            assertRejected(ErrorCode.DENIED, tenant.submit(command));
        }
    }

    @Test
    void aWrappedKeyIsNeitherShownNorAcceptedNorLost() {
        api.admin
                .send("POST /v1/volumes {'name':'a-2','size':1048576,'encrypted':true}")
                .expect(201);
        VolumeRow real = row("a-2");
        WrappedKey key = real.policy().key().orElseThrow();
        VolumeView changed =
                new VolumeSettingsChange(admin, "a-2")
                        .run(VolumeSettings.NONE.with(VolumeSetting.MIRRORS, 2));
        assertFalse((changed + " " + admin.ask(new Query.ListVolumes())).contains(key.sealed()));
        assertEquals(real.policy().withMirrors(2), row("a-2").policy());
        assertRejected(ErrorCode.DENIED, admin.submit(creation("a-3", 1 << 20, real.policy())));
        assertRejected(
                ErrorCode.DENIED,
                admin.submit(
                        new Command.ConfigureVolume(
                                real.id(), row("a-2").policy(), changed.volume().policy())));
    }

    @Test
    void noAnswerToATenantNamesAnotherVolumeOrAPath() {
        api.createWithSnapshot("a-left", "b-secret-2");
        api.admin
                .send("POST /v1/volumes/b-secret/snapshots/s/clone {'name':'a-clone'}")
                .expect(201);
        api.admin.send("POST /v1/volumes/b-secret-2/rename {'name':'a-came'}").expect(200);
        api.admin.send("POST /v1/volumes/a-left/rename {'name':'b-secret-3'}").expect(200);
        api.admin.send("POST /v1/volumes/b-secret/flatten").expect(202);
        api.cluster.snapshot("b-secret", "secret", 0);
        api.cluster.schedule(
                "1d", new BackupTask("/secret", "/secret.key", BackupTask.Keep.ALL), 0, "a-1");
        api.cluster.report(1, List.of(new ServerReport.VolumeUse("b-secret", 1, 1, 1, 1, 1, 0, 0)));
        List<VolumeId> ids = List.copyOf(api.cluster.volumes(false).names().keySet());
        for (Query query :
                List.of(
                        new Query.ListVolumes(),
                        new Query.ListVolumes(true, VolumeSelection.named("b")),
                        new Query.ShowVolume("a-came"),
                        new Query.ShowVolume("a-left", true, true),
                        new Query.ShowVolume("b-secret"),
                        new Query.ReadVolume(row("b-secret").id()),
                        new Query.ListSnapshots("", Optional.empty(), 0),
                        new Query.FindSnapshots("", 0, "", 100),
                        new Query.ShowContents(ids),
                        new Query.ShowVolumeUsage(ids),
                        new Query.ShowUsage("", "", "", 100),
                        new Query.ListServers(true),
                        new Query.ReadNews(1, 1000),
                        new Query.ReadNews(-50, 50),
                        new Query.ListJobs(List.of()),
                        new Query.ListAppliedSchedules(row("a-1").id()),
                        new Query.ListOperations(Optional.empty()))) {
            assertTrue(admin.ask(query).toString().contains("secret"), query::toString);
            String seen = tenant.ask(query).toString();
            assertFalse(Pattern.compile("secret|/disk|zone-").matcher(seen).find(), seen);
        }
        assertRejected(ErrorCode.DENIED, tenant.ask(new Query.ShowStatus()));
        assertFails(
                "without a prefix",
                () -> tenant.get(RelayMessages.PEERS, RelayMessages.Peers.class));
    }

    @Test
    void aStalledCopyNamesNoDevice() {
        List<Problem> stalled =
                List.of(
                        ProblemKind.COPY_STALLED.of("a-1", "check /disk"),
                        ProblemKind.COPY_STALLED.of("b-secret", "check /disk"));
        api.cluster
                .on(Query.ListServers.class)
                .answer(_ ->
                        new Answer.Servers(List.of(), List.of(), List.of(), Map.of(), stalled));
        List<Problem> seen = tenant.serverDetails().problems();
        assertEquals(List.of("a-1"), seen.stream().map(Problem::subject).toList());
        assertFalse(seen.toString().contains("/disk"));
    }

    @Test
    void removingAScheduleDeletesNoSnapshotOutsideThePrefix() {
        api.cluster.accept(
                new Command.SetSchedule(
                        List.of("a-1", "b-secret"),
                        ScheduleSettings.ofSnapshots(new Recurrence(DAILY.every(), 0), 2),
                        0));
        long id = api.cluster.tables().schedules().rows().getFirst().id();
        api.cluster.accept(new Command.FireSchedule(id, 1000, 1000));
        api.cluster.accept(new Command.DeleteVolume("b-secret", true, false, true));
        assertEquals(
                List.of(row("a-1").id()), api.cluster.tables().schedules().require(id).volumes());

        assertRejected(ErrorCode.DENIED, tenant.submit(new Command.RemoveSchedule(id, true)));
        assertEquals(new Answer.Done(), tenant.submit(new Command.RemoveSchedule(id, false)));
        assertEquals(
                2, api.cluster.snapshots().stream().filter(row -> row.schedule() == id).count());
    }

    @Test
    void aTenantsListsContinueAfterPagesOfOtherVolumes() {
        List<Command.WantedSnapshot> wanted = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            api.cluster.create("b-" + i, 1);
            wanted.add(new Command.WantedSnapshot("b-" + i, "s"));
        }
        api.cluster.accept(new Command.PlanSnapshots(UUID.randomUUID(), wanted, 0, false));
        api.createWithSnapshot("a-2");
        assertEquals(
                List.of(row("a-1").id(), row("a-2").id()),
                new SnapshotPages(query -> tenant.ask(query, Answer.Snapshots.class))
                        .all().stream().map(SnapshotRow::volume).toList());
        assertEquals(
                List.of("a-1", "a-2"),
                EventHistory.read(tenant, 1, 1000).rows().stream()
                        .map(NewsRow::volume)
                        .distinct()
                        .toList());
    }

    @Test
    void aChangeWhoseReplyIsLostTakesEffectOnce() {
        api.cluster
                .on(Command.OnBehalf.class)
                .times(1)
                .after((_, _) -> api.cluster.snapshot("a-1", "s", 0));
        api.cluster.on(Command.OnBehalf.class).times(1).loseReply();
        try (RelayClient two = client(secret, api.url(), api.url())) {
            assertEquals(new Answer.Done(), two.submit(new Command.DeleteSnapshot("a-1", "s")));
        }
        assertEquals(1, api.cluster.volume("a-1").namedSnapshots().size(), "the new one stays");

        api.cluster.on(Command.OnBehalf.class).loseReply();
        assertFails(
                "may still be applied", () -> admin.submit(new Command.DeleteSnapshot("a-1", "s")));
    }

    @Test
    void anOlderInstanceIsSkippedOrNamed() {
        String older = api.url() + "/without-the-route";
        try (RelayClient mixed = client(secret, older, api.url());
                RelayClient old = client(secret, older)) {
            assertInstanceOf(Answer.Volumes.class, mixed.ask(new Query.ListVolumes()));
            assertFails("too old", () -> old.ask(new Query.ListVolumes()));
        }
    }

    @Test
    void aCommandWithAFieldOfALaterVersionIsRefused() {
        ByteArrayOutputStream later = new ByteArrayOutputStream();
        later.writeBytes(CommandCodec.toBytes(new Command.DeleteSnapshot("a-1", "s")));
        later.writeBytes(HexFormat.of().parseHex("f8ff0701")); // field 16383 = 1
        String reply =
                api.admin
                        .send(
                                "POST %s {'base64':'%s'}"
                                        .formatted(
                                                RelayMessages.COMMANDS,
                                                Base64.getEncoder()
                                                        .encodeToString(later.toByteArray())))
                        .text();
        assertTrue(reply.contains("too old for this request"), reply);
        assertEquals(1, api.cluster.volume("a-1").namedSnapshots().size());
    }

    @Test
    void aRedirectIsNotFollowed() throws IOException {
        HttpServer proxy =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        proxy.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getResponseHeaders()
                                .add("Location", api.url() + exchange.getRequestURI());
                        exchange.sendResponseHeaders(307, -1);
                    }
                });
        proxy.start();
        try (RelayClient client =
                client(secret, "http://127.0.0.1:" + proxy.getAddress().getPort())) {
            assertFails("redirects the request", () -> client.ask(new Query.ListVolumes()));
        } finally {
            proxy.stop(0);
        }
    }

    @Test
    void plainHttpIsOnlyForLoopback() {
        assertEquals("http://[::1]:1", ApiConnection.url("the API", "http://[::1]:1/"));
        assertFails(
                "must use https", () -> ApiConnection.url("the API", "http://127.0.0.1.example"));
        assertFails(
                "has the form", () -> ApiConnection.url("the API", "http://localhost@a.example"));
    }

    @Test
    void aTenantSeesThatTheRunnersAreBusyWithDrillsButNotWhose() {
        JobState running = JobState.created(5).start(7, "runner", 6);
        DrillRow other =
                new DrillRow(99, Optional.empty(), running, 4, "b-secret", Optional.empty());
        api.cluster
                .on(Query.ListDrills.class)
                .answer(_ -> new Answer.Drills(List.of(other), List.of()));

        JobState anonymous = new JobState(1, 1, "", false, 0, 0, 0, 0, "");
        assertEquals(
                List.of(new DrillRow(0, Optional.empty(), anonymous, 4, "", Optional.empty())),
                tenantDrills());
        assertEquals(List.of(), tenantDrills(99L));
    }

    private List<DrillRow> tenantDrills(Long... jobs) {
        return tenant.ask(new Query.ListDrills(List.of(jobs)), Answer.Drills.class).drills();
    }
}
