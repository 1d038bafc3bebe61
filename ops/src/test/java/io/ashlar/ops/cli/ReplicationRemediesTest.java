package io.ashlar.ops.cli;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.PeerCall;
import io.ashlar.metadata.table.Schema;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Carries out the advice on replication. The test plays the other cluster. */
class ReplicationRemediesTest extends Remedies {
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
    @Covers(problems = Problem.REMOTE)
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
    @Covers(problems = Problem.REPLICATION_LAG)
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
    @Covers(problems = Problem.SPLIT_BRAIN)
    void aSplitBrainEndsWhenOneSideRejoins() {
        connect();
        assertContains(ashlar(1, "replication rejoin shop"), "not known to be a primary");
        hear(GroupRole.PRIMARY);
        finding("explain", "has a split brain").run("replication rejoin").assertGone();
        assertContains(ashlar(1, "volume publish db --node n"), "is not the primary");
        assertContains(ashlar(1, "replication promote shop --force"), "--accept-loss");
    }
}
