package io.ashlar.ops.replication.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.KeptPoint;
import io.ashlar.metadata.model.Liveness;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.SnapshotKey;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.table.Schema;
import io.ashlar.ops.cli.Remedies;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Carries out the advice on replication. The test plays the other cluster. */
public class ReplicationRemediesTest extends Remedies {
    private static final String ADD_REMOTE =
            "remote add dr --url https://dr.example --token-file /token";

    @BeforeEach
    void offer() {
        create("db", 3);
        ashlar("token create dr --role replication --remote dr");
        ashlar("replication create shop db --remote dr");
    }

    private void connect() {
        ashlar(ADD_REMOTE);
        site.accept(new Command.RegisterRunner(1, "runner"));
    }

    private void hear(GroupRole role) {
        UUID id = site.catalog.tables().table(Schema.REPLICATIONS).get("shop").orElseThrow().id();
        site.accept(
                new Command.ServePeer(
                        "shop",
                        "dr",
                        new PeerCall(id, "remote", role, 0, PeerCall.Action.STATUS, 0)));
    }

    @Test
    @Covers(problems = ProblemKind.REMOTE)
    void theWayBackIsSetUp() {
        finding("explain", "which a failback needs")
                .perform("remote add", _ -> ashlar(ADD_REMOTE))
                .assertGone();
        finding("status", "no runner is alive")
                .perform("ashlar runner", _ -> site.accept(new Command.RegisterRunner(1, "runner")))
                .assertGone();
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.REPLICATION_LAG)
    void aSilentReplicaIsLateUntilItReports() {
        connect();
        hear(GroupRole.REPLICA);
        site.pass(Duration.ofSeconds(91));
        assertContains(ashlar("status"), "1 group, at most 91 s behind");
        finding("explain", "is behind by 91 s")
                .perform("at remote 'dr'", _ -> hear(GroupRole.REPLICA))
                .assertGone();
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.SPLIT_BRAIN)
    void aSplitBrainEndsWhenOneSideRejoins() {
        connect();
        assertContains(ashlar(1, "replication rejoin shop"), "not known to be a primary");
        hear(GroupRole.PRIMARY);
        finding("explain", "has a split brain").run("replication rejoin").assertGone();
        assertContains(ashlar(1, "volume publish db --node n"), "is not the primary");
        assertContains(ashlar(1, "replication promote shop --force"), "--accept-loss");
    }

    @Test
    void commandsWaitForTheOtherClusterOnRequest() {
        connect();
        create("log", 3);
        assertContains(
                ashlar(1, "replication create logs log --remote dr --timeout 0"), "not finished");
        create("mail", 3);
        assertContains(ashlar(1, "replication add shop mail --timeout 0"), "not finished");
        hear(GroupRole.PRIMARY);
        assertContains(ashlar(1, "replication rejoin shop --timeout 0"), "not finished");
    }

    @Test
    void aPromotionContinuesWithoutItsCommand() {
        becomeReplica();
        hear(GroupRole.DEMOTED);
        assertContains(ashlar("replication promote shop --no-wait"), "promoting");
        assertContains(ashlar(1, "replication promote shop --timeout 0s"), "continues");
    }

    private void becomeReplica() {
        connect();
        hear(GroupRole.PRIMARY);
        ashlar("replication rejoin shop");
    }

    private void assertRefusesClients(String cause) throws IOException {
        JsonNode condition = json(0, "volume list").at("/volumes/0/condition");
        assertEquals(
                List.of("no", "no", cause),
                Stream.of("/readable", "/writable", "/causes/0")
                        .map(at -> condition.at(at).asString())
                        .toList());
    }

    @Test
    @Covers(faults = VolumeFault.Kind.NO_PRIMARY, problems = ProblemKind.NO_PRIMARY)
    void aDemotedGroupIsAProblemUntilOneSideIsPromoted() throws IOException {
        connect();
        hear(GroupRole.REPLICA);
        ashlar("replication demote shop");
        assertRefusesClients("no-primary");
        assertContains(ashlar("explain db"), "volume db: stopped");
        assertContains(ashlar("replication list"), "no-primary");
        finding("status", "has no primary").run("replication promote").assertGone();
        assertHealthy();
    }

    @Test
    @Covers(faults = VolumeFault.Kind.REPLICA)
    void aReplicaRefusesClientsAndIsNoProblemWhileItHasAPrimary() throws IOException {
        assertContains(ashlar("status"), "no recent backup");
        becomeReplica();
        assertFalse(ashlar("status").contains("no recent backup"));
        assertRefusesClients("replica");
        finding("explain db", "it is a replica").await();
        assertHealthy();

        hear(GroupRole.DEMOTED);
        assertRefusesClients("no-primary");
        assertContains(ashlar("status"), "has no primary");
    }

    @Test
    @Covers(problems = ProblemKind.REPLICA_DAMAGED)
    void aReplicaWithLostBlocksOrWithoutMirrorsIsNotOk() {
        becomeReplica();
        site.view("db")
                .locations()
                .forEach((mirror, at) ->
                        site.change(
                                at.server().name(),
                                server ->
                                        server.damaged.add(
                                                new DamagedPage(
                                                        mirror,
                                                        0,
                                                        List.of(1L),
                                                        0,
                                                        DamagedPage.CURRENT))));
        assertContains(ashlar("replication list"), "damaged");
        assertContains(
                ashlar(1, "replication promote shop --force"), "no reachable mirror can read");
        finding("explain", "the replica of group 'shop' has blocks")
                .perform(
                        "fetches them again", _ -> site.changeAll(server -> server.damaged.clear()))
                .assertGone();
        assertHealthy();

        site.stop("server-1", "server-2", "server-3");
        assertContains(ashlar("replication show shop"), "failing", "'db' is unavailable");
    }

    @Test
    void theAdviceOnAnOverrideNamesTheReplica() {
        connect();
        hear(GroupRole.REPLICA);
        site.stop("server-3");
        site.write("db", 4096);
        site.stop("server-1", "server-2");
        site.start("server-3");
        Advice advice =
                finding("explain db", "the other cluster may have newer data")
                        .run("replication show");
        assertContains(ashlar(1, advice.command("volume override")), "the replica at remote 'dr'");
    }

    @Test
    @Covers(problems = ProblemKind.POINT_KEPT)
    void aKeptPointStaysUntilItIsReleased() {
        connect();
        create("log", 3);
        keep("db", "point-1", KeptPoint.LOST_WRITES);
        keep("log", "point-1", KeptPoint.LOST_WRITES);
        keep("log", "point-3", KeptPoint.LOST_WRITES);
        keep("db", "point-3", KeptPoint.LOST_BLOCKS);
        site.pass(Liveness.TIMEOUT.multipliedBy(2));
        assertContains(ashlar("hold list"), "active");
        assertFalse(ashlar("status").contains("log@point-1"), "a point is listed twice");
        finding("status", "db@point-1 is kept").run("hold release").assertGone();
        finding("status", "log@point-3 is kept").run("hold release").assertGone();
        finding("status", "db@point-3 is kept").run("hold release").assertGone();
        assertEquals(List.of(), site.catalog.tables().table(Schema.HOLDS).rows());
    }

    private void keep(String volume, String point, KeptPoint reason) {
        ashlar("snapshot create " + volume + "@" + point);
        SnapshotKey snapshot = site.view(volume).snapshots().getLast().key();
        site.accept(new Command.HoldSnapshot(reason.hold(snapshot, "shop"), false));
    }

    @Test
    void aRenameSaysHowToReplicateTheVolumeThatTakesTheName() {
        assertContains(ashlar("volume rename db db-old --force"), "ashlar replication add shop");
        create("db", 3);

        assertContains(ashlar("replication add shop db"), "db-old,db");
    }

    private List<String> roles() throws IOException {
        return json(0, "replication list").findValuesAsString("role");
    }

    @Test
    void oneCommandChangesTheRolesOfASite() throws IOException {
        create("mail", 3);
        ashlar("replication create mail mail --remote dr");
        ashlar("volume publish mail --node n");

        assertContains(
                ashlar(1, "replication demote --all"), "1 of 2 groups failed", "volume unpublish");
        assertEquals(List.of("primary", "demoted"), roles());
        ashlar("volume unpublish mail --node n");
        ashlar("replication demote --all");
        assertContains(
                ashlar(1, "replication promote --all --force"),
                "'mail'",
                "'shop'",
                "--accept-loss");
        assertEquals(List.of("demoted", "demoted"), roles());
        ashlar("replication promote --all --force --accept-loss");
        assertEquals(List.of("primary", "primary"), roles());

        create("web", 3);
        ashlar("token create third --role replication --remote third");
        ashlar("replication create web web --remote third");
        assertContains(ashlar(1, "replication demote --all"), "add --remote");
        assertContains(ashlar(2, "replication demote"), "name one GROUP");
        ashlar("replication demote --all --remote third");
        assertEquals(List.of("primary", "primary", "demoted"), roles());
    }
}
