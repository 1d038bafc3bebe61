package io.ashlar.metadata.catalog;

import static io.ashlar.common.error.ErrorCode.ALREADY_EXISTS;
import static io.ashlar.common.error.ErrorCode.DENIED;
import static io.ashlar.common.error.ErrorCode.INVALID;
import static io.ashlar.common.error.ErrorCode.NOT_FOUND;
import static io.ashlar.common.error.ErrorCode.OVER_QUOTA;
import static io.ashlar.metadata.catalog.ApiCluster.as;
import static io.ashlar.metadata.catalog.ApiCluster.cloneOf;
import static io.ashlar.metadata.catalog.ApiCluster.job;
import static io.ashlar.metadata.catalog.ApiCluster.keyed;
import static io.ashlar.metadata.catalog.ApiCluster.newToken;
import static io.ashlar.metadata.catalog.ApiCluster.newVolume;
import static io.ashlar.metadata.catalog.ApiCluster.schedule;
import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.device;
import static io.ashlar.metadata.catalog.Cluster.enterMaintenance;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.planSnapshot;
import static io.ashlar.metadata.catalog.Cluster.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.MaintenanceWindow;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The roles, prefixes and quotas of API tokens, and the events that name them. */
class TokensTest {

    private final ApiCluster cluster = new ApiCluster();
    private final long tenant = cluster.token("tenant", Role.VOLUMES, "a-", Quota.NONE);
    private final long admin = cluster.token("admin", Role.ADMIN, "", Quota.NONE);

    private Quota usage(String name) {
        Answer.Tokens all = (Answer.Tokens) cluster.catalog.ask(new Query.ListTokens());
        return all.usage().get(all.tokens().stream().map(TokenRow::name).toList().indexOf(name));
    }

    /** Returns one of each command on volumes, in an order in which they succeed. */
    private List<Command> commandsOn(String name) {
        VolumeId id = cluster.make(name);
        SnapshotId snapshot = cluster.snapshot(id);
        VolumeId clone = cluster.volumeAfter(cloneOf(name, name + "c")).id();
        long schedule = cluster.addSchedule(name + "c");
        long job = cluster.addJob(name + "c");
        cluster.accepted(new Command.RegisterRunner(7, "runner"));
        cluster.accepted(new Command.StartJob(job, 0, 7, cluster.now));
        return List.of(
                newVolume(name + "2"),
                cloneOf(name, "a-clone"),
                new Command.GrowVolume(id, 2 * GIB),
                new Command.ConfigureVolume(id, new VolumePolicy(3, 1), new VolumePolicy(2, 1)),
                new Command.FlattenVolume(clone),
                new Command.SetLabels(name, Map.of("k", "v"), Set.of()),
                new Command.PublishVolume(name, "node", false, false),
                new Command.UnpublishVolume(name, "", 0),
                planSnapshot(name, "t"),
                schedule(name),
                new Command.RemoveSchedule(schedule, false),
                job(name),
                new Command.RequestJob(job, 1),
                new Command.RemoveJob(job),
                new Command.RecordBackup(
                        new BackupRow(id, snapshot, 1, "/store", "b", List.of()), 0, 0),
                new Command.RecordRequest(name, "a handover was requested"),
                new Command.StartOperation(
                        UUID.randomUUID(),
                        1,
                        "restore",
                        name,
                        UUID.randomUUID(),
                        false,
                        Optional.empty()),
                new Command.DeleteSnapshot(name, "s"),
                new Command.RenameVolume(name + "2", "a-renamed", false),
                new Command.DeleteVolume(name, true, true));
    }

    private List<NewsRow> eventsOf(Command command) {
        long from = cluster.tables.newsRange().next();
        cluster.accepted(command);
        return ((Answer.News) cluster.catalog.ask(new Query.ReadNews(from, 10))).rows();
    }

    @Test
    void onlyTheTokenOfARemoteMayCallAsItsPeer() {
        Command call = PairReplication.call(GroupRole.REPLICA, PeerCall.Action.STATUS, 0);
        long remote =
                cluster.token(
                        "remote",
                        Role.REPLICATION,
                        RemoteRow.tokenPrefix(PairReplication.REMOTE),
                        Quota.NONE);

        for (long token : List.of(cluster.token("viewer", Role.VIEWER, "", Quota.NONE), admin)) {
            cluster.refused(DENIED, as(token, call));
        }
        cluster.refused(NOT_FOUND, as(remote, call));
    }

    @Test
    void eachChangeInsideThePrefixHasOneEventWithTheTokensName() {
        for (Command command : commandsOn("a-db")) {
            List<NewsRow> named =
                    eventsOf(as(tenant, command)).stream()
                            .filter(row -> row.other().equals("tenant"))
                            .toList();
            assertEquals(1, named.size(), command::toString);
            assertTrue(named.getFirst().volume().startsWith("a-"), command::toString);
        }
    }

    @Test
    void everyCommandOutsideThePrefixGetsTheSameRefusal() {
        List<Command> commands = new ArrayList<>(commandsOn("b-db"));
        cluster.snapshot(cluster.make("a-db"));
        cluster.make("a-shared");
        cluster.accepted(schedule("a-shared", "b-db"));
        cluster.accepted(job("a-shared", "b-db"));
        commands.addAll(
                List.of(
                        new Command.DeleteVolume("b-missing", false),
                        new Command.GrowVolume(new VolumeId(999), GIB),
                        new Command.RemoveSchedule(999, false),
                        new Command.RemoveJob(999),
                        new Command.PublishVolume("b-db@s", "nqn.host", true, true),
                        new Command.RecordRequest("", "text"),
                        new Command.RenameVolume("a-db", "b-new", false),
                        cloneOf("a-db", "b-new"),
                        schedule("a-db", "b-db"),
                        schedule("a-shared"),
                        job("a-shared")));
        Set<String> messages =
                commands.stream()
                        .map(command -> cluster.refused(DENIED, as(tenant, command)))
                        .collect(Collectors.toSet());
        assertEquals(
                Set.of("token 'tenant' may use only volumes whose names begin with 'a-'"),
                messages);
    }

    @Test
    void theRequestIdOfAnotherTenantRevealsNothing() {
        Command.CreateVolume theirs = newVolume("b-db");
        cluster.accepted(theirs);
        cluster.refused(
                DENIED,
                as(
                        tenant,
                        new Command.CreateVolume(
                                theirs.request(), "a-db", GIB, 0, theirs.policy())));
    }

    @Test
    void aViewerChangesNothingAndOnlyAnAdminChangesServers() {
        long viewer = cluster.token("viewer", Role.VIEWER, "", Quota.NONE);
        long volumes = cluster.token("volumes", Role.VOLUMES, "", Quota.NONE);
        commandsOn("a-db").forEach(command -> cluster.refused(DENIED, as(viewer, command)));
        for (Command command :
                List.of(
                        enterMaintenance(1, MaintenanceWindow.Check.NONE),
                        new Command.ExitMaintenance(server(1)),
                        new Command.SetDeviceClass(
                                server(1),
                                device(1),
                                new DeviceClass("ssd"),
                                DeviceClass.Source.OPERATOR),
                        new Command.DrainServer(server(1), true),
                        new Command.SwitchBalancer(false))) {
            cluster.refused(DENIED, as(volumes, command));
            assertEquals(
                    List.of("admin"),
                    eventsOf(as(admin, command)).stream().map(NewsRow::other).toList());
        }
    }

    @Test
    void notEvenAnAdminSendsTheCommandsOfServersOrMakesTokens() {
        VolumeId db = cluster.make("db");
        List.of(
                        new Command.AcquireLease(db, holder(1, 1), true),
                        new Command.ExpireServer(server(1), 1),
                        newToken("more", Role.ADMIN, "", Quota.NONE),
                        new Command.RevokeToken("tenant"),
                        as(admin, newVolume("v")))
                .forEach(command -> cluster.refused(DENIED, as(admin, command)));
        cluster.refused(INVALID, new Command.RecordRequest("db", "text"));
    }

    @Test
    void aRevokedOrExpiredTokenIsDeniedAndItsIdIsNotReused() {
        Event planned = cluster.plan(as(tenant, newVolume("a-db")));
        assertEquals(
                NewsKind.TOKEN_REVOKED,
                eventsOf(new Command.RevokeToken("tenant")).getFirst().kind());
        assertFalse(cluster.applies(planned));
        cluster.refused(NOT_FOUND, new Command.RevokeToken("tenant"));
        assertNotEquals(tenant, cluster.token("tenant", Role.VOLUMES, "a-", Quota.NONE));
        cluster.refused(DENIED, as(tenant, newVolume("a-db")));

        cluster.now += Duration.ofDays(90).toMillis() - 1;
        cluster.accepted(as(admin, newVolume("v")));
        cluster.now++;
        cluster.refused(DENIED, as(admin, newVolume("w")));
    }

    @Test
    void aVolumeThatLeavesThePrefixAfterPlanningIsNotChanged() {
        Event grow =
                cluster.plan(as(tenant, new Command.GrowVolume(cluster.make("a-db"), 2 * GIB)));
        cluster.accepted(new Command.RenameVolume("a-db", "b-db", false));
        assertFalse(cluster.applies(grow));
    }

    @Test
    void creationIsIdempotentAndChecked() {
        assertEquals(tenant, cluster.token("tenant", Role.VOLUMES, "a-", Quota.NONE));
        String hash = "f".repeat(64);
        Duration day = Duration.ofDays(1);
        cluster.refused(
                ALREADY_EXISTS,
                new Command.CreateToken(
                        "tenant", hash, Role.VIEWER, "", Quota.NONE, day, StorageQuota.NONE));
        List.of(
                        newToken("no name", Role.VIEWER, "", Quota.NONE),
                        newToken("t", Role.VOLUMES, "a@", Quota.NONE),
                        newToken("t", Role.ADMIN, "a-", Quota.NONE),
                        newToken("t", Role.ADMIN, "", new Quota(0, 1)),
                        newToken("t", Role.VOLUMES, "", new Quota(-1, 0)),
                        new Command.CreateToken(
                                "t", "secret", Role.VIEWER, "", Quota.NONE, day, StorageQuota.NONE),
                        new Command.CreateToken(
                                "t",
                                hash,
                                Role.VIEWER,
                                "",
                                Quota.NONE,
                                Duration.ZERO,
                                StorageQuota.NONE),
                        new Command.CreateToken(
                                "t",
                                hash,
                                Role.VIEWER,
                                "",
                                Quota.NONE,
                                Duration.ofDays(3651),
                                StorageQuota.NONE))
                .forEach(command -> cluster.refused(INVALID, command));
        for (int i = 3; i < TokenRow.MAX_TOKENS; i++) {
            cluster.token("t" + i, Role.VIEWER, "", Quota.NONE);
        }
        Event late = cluster.plan(newToken("late", Role.VIEWER, "", Quota.NONE));
        assertEquals(
                NewsKind.TOKEN_CREATED,
                eventsOf(newToken("last", Role.VIEWER, "", Quota.NONE)).getFirst().kind());
        assertFalse(cluster.applies(late));
        cluster.refused(INVALID, newToken("late", Role.VIEWER, "", Quota.NONE));
    }

    @Test
    void aQuotaCountsAllVolumesUnderThePrefix() {
        VolumeId earlier = cluster.make("q-1");
        cluster.snapshot(earlier);
        long limited = cluster.token("limited", Role.VOLUMES, "q-", new Quota(4 * GIB, 2));
        cluster.make("other");
        cluster.accepted(as(limited, cloneOf("q-1", "q-2")));
        cluster.refused(OVER_QUOTA, as(limited, newVolume("q-3")));
        cluster.refused(OVER_QUOTA, as(limited, cloneOf("q-1", "q-3")));
        cluster.refused(OVER_QUOTA, as(limited, new Command.GrowVolume(earlier, 3 * GIB + 512)));
        cluster.accepted(as(limited, new Command.GrowVolume(earlier, 3 * GIB)));
        assertEquals(new Quota(4 * GIB, 2), usage("limited"));

        cluster.accepted(new Command.DeleteVolume("q-1", false, false, true));
        assertEquals(new Quota(4 * GIB, 2), usage("limited"));
        cluster.accepted(new Command.DeleteSnapshot("q-1", "s"));
        assertEquals(new Quota(GIB, 1), usage("limited"));
        cluster.accepted(new Command.RenameVolume("q-2", "a-2", false));
        assertEquals(Quota.NONE, usage("limited"));
        assertEquals(new Quota(GIB, 1), usage("tenant"));
    }

    @Test
    void aQuotaHoldsForCommandsThatWerePlannedTogether() {
        long limited = cluster.token("limited", Role.VOLUMES, "q-", new Quota(5 * GIB, 0));
        List<Event> planned =
                IntStream.range(0, 64)
                        .mapToObj(i -> cluster.plan(as(limited, newVolume("q-" + i))))
                        .toList();
        assertEquals(5, planned.stream().filter(cluster::applies).count());
    }

    @Test
    void theRowsReadForAQuotaDoNotGrowWithTheVolumes() {
        long limited = cluster.token("limited", Role.VOLUMES, "q-", new Quota(0, 1000));
        CountedTables counted = new CountedTables(cluster.tables);
        List<Long> reads = new ArrayList<>();
        for (int i = 100; i < 300; i++) {
            Command create = keyed(limited, i, createVolume("q-" + i, 512, 3));
            Applier.apply(
                    counted.view(),
                    eventOf(Planner.plan(counted.view(), LeaderView.NOTHING, create)));
            reads.add(counted.rows());
        }
        assertEquals(reads.get(1), reads.getLast());
    }

    @Test
    void anExportHasNoTokens() {
        cluster.accepted(keyed(tenant, 1, newVolume("a-db")));
        Tables imported = cluster.imported();
        assertEquals(List.of(), imported.tokens().rows());
        assertEquals(List.of(), imported.table(Schema.RECEIPTS).rows());
        assertTrue(imported.cluster().next().nextVolume() > admin);
    }
}
