package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.raft.PeerState;
import io.ashlar.ops.health.GroupDiagnosis;
import io.ashlar.ops.health.Urgency;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how commands show the leader's model of health. */
class HealthCliTest extends OnFakeSite {

    private String condition() throws IOException {
        return json(0, "volume list").at("/volumes/0/condition").toString().replace('"', '\'');
    }

    @Test
    void theListAndTheStatusShowAFullDevice() throws IOException {
        create("db", 3);
        assertContains(condition(), "'readable':'yes','writable':'yes'", "'toleratedFailures':2");
        site.write("db", FakeServer.CAPACITY);
        assertContains(ashlar("volume list"), "no space");
        assertContains(condition(), "'readable':'yes','writable':'no'", "'causes':['device-full']");
        assertEquals("healthy", json(0, "volume list").at("/volumes/0/health").asString());
        assertContains(ashlar("status"), "volumes unavailable 0, not writable 1");
    }

    @Test
    void theListAndTheStatusShowAPowerLoss() throws IOException {
        create("db", 3);
        loseTheSite();
        assertContains(ashlar("volume list"), "unavailable");
        assertContains(condition(), "'readable':'no','writable':'no'", "'causes':['power-loss']");
        assertEquals(1, json(0, "status").get("volumesUnavailable").asInt());
    }

    @Test
    void aServerThatHasNotReportedIsUnknown() {
        create("db", 3);
        FakeServer server = site.server("server-2");
        site.catalog.submit(new Command.ExpireServer(server.id, server.nonce++));
        site.catalog.submit(server.registration());
        assertContains(ashlar("explain"), "the state of server-2 is not known yet");
        site.settle();
        assertContains(ashlar("explain"), "the cluster is healthy");
    }

    @Test
    void aVolumeDependsOnTheOnlyServerWithItsKey() {
        createEncrypted("secret", 1);
        String holder = site.holder("secret", 0).equals("server-1") ? "server-2" : "server-1";
        site.changeAll(server -> server.keys.removeIf(_ -> !server.id.name().equals(holder)));
        assertContains(ashlar("explain " + holder), "If it failed now, secret would stop");
        assertContains(ashlar("explain " + site.holder("secret", 0)), "secret would stop");
    }

    @Test
    void aCloneDependsOnTheOnlyServerOfItsParent() {
        create("base", 1);
        cloneElsewhere("base", "clone");
        assertContains(ashlar("explain " + site.holder("base", 0)), "base and clone would stop");
        assertContains(ashlar("explain " + site.holder("clone", 0)), "and clone would stop");
    }

    @ParameterizedTest
    @CsvSource({
        "SILENT SILENT SILENT, UNKNOWN",
        "BUSY BUSY UNREACHABLE, UNKNOWN",
        "REFUSING REFUSING REFUSING, UNKNOWN",
        "FOLLOWER UNREACHABLE UNREACHABLE, STOPPED",
        "FOLLOWER NEW UNREACHABLE, STOPPED"
    })
    void aGroupThatDoesNotAnswerIsStoppedOnlyWithEvidence(String roles, Urgency urgency) {
        List<PeerState> peers =
                Stream.of(roles.split(" ", -1))
                        .map(role ->
                                new PeerState(site.address, PeerState.Role.valueOf(role), 0, ""))
                        .toList();
        assertEquals(urgency, GroupDiagnosis.silent(peers, "no answer").urgency());
    }
}
