package io.ashlar.ops.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MachineNqn;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.HostKeyPages;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.HostKeyStatus;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.testing.SealedTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the life of an NVMe host's key, and its separation from other tenants. */
class HostKeysApiTest {

    private static final String CREATE = "POST /v1/host-keys {'host':'nqn.h'}";
    private static final String KEY = " /v1/host-keys/nqn.h";
    private static final String CONFIRM = "POST" + KEY + "/confirm";
    private static final String ROTATE = "POST" + KEY + "/rotate";

    private final Path directory;
    @AutoClose private final TestApi api;
    private final ApiClient ann;
    private final ApiClient bob;

    HostKeysApiTest(@TempDir Path directory) {
        this.directory = directory;
        api =
                new TestApi(
                        new ApiSettings(Optional.empty(), Map.of(), Optional.empty()),
                        Optional.of(SealedTls.create(directory)));
        ann = api.client("ann", Role.VOLUMES, "a-", Quota.NONE);
        bob = api.client("bob", Role.VOLUMES, "b-", Quota.NONE);
        api.createWithSnapshot("a-1", "b-1");
        api.cluster.accept(
                new Command.AdvertiseNvme(
                        api.cluster.process(1), Optional.of(new HostPort("127.0.0.1", 4420))));
    }

    private Answer publish(String name) {
        return api.cluster.submit(new Command.PublishVolume(name, "nqn.h", false, false));
    }

    private static void assertDenied(Answer answer) {
        assertEquals(ErrorCode.DENIED, assertInstanceOf(Answer.Rejected.class, answer).code());
    }

    private void reportPath(boolean authenticated, boolean previousKey) {
        Holder server = api.cluster.process(1);
        HostSubsystem path =
                new HostSubsystem(
                        "nqn.h", api.cluster.tables().names().require("a-1"), Optional.empty());
        api.cluster.ask(
                new Query.ReportPaths(
                        server.server(),
                        server.nonce(),
                        0,
                        List.of(
                                new NvmeConnection(
                                        path,
                                        true,
                                        authenticated,
                                        false,
                                        authenticated,
                                        previousKey)),
                        List.of(),
                        true));
        HostKeyStatus status = new HostKeyStatus(new HostKeyPages(api.cluster).all().changes(), 0);
        api.cluster.heartbeat(
                1,
                ServerReport.NONE
                        .withLevel(ServerReport.LEVEL)
                        .withLoad(ServerLoad.NONE.withHostKeys(status)));
    }

    @Test
    void aKeyIsRequiredOnlyWhenTheConnectedHostUsesIt() {
        publish("a-1");
        JsonNode first = ann.send(CREATE).expect(200);
        assertEquals("optional", first.get("state").asString());
        assertEquals(first, ann.send(CREATE).expect(200));
        reportPath(false, false);
        ann.send(CONFIRM).expectProblem(409, "IN_USE", "could lose its disks");
        reportPath(true, false);
        ann.send(CONFIRM).expect(204);

        JsonNode second = ann.send(ROTATE).expect(200);
        assertNotEquals(first.get("tlsKey"), second.get("tlsKey"));
        assertEquals(second, ann.send(ROTATE).expect(200));
        ann.send(CONFIRM).expectProblem(503, "UNAVAILABLE", "has not read");
        reportPath(true, true);
        ann.send(CONFIRM).expect(409);
        reportPath(true, false);
        ann.send(CONFIRM).expect(204);
        assertEquals(List.of("required"), ann.list("/v1/host-keys", "state"));
        assertFalse(
                (api.cluster.events() + " " + new HostKeyPages(api.cluster).all())
                        .contains("NVMeTLSkey"));

        ann.send("DELETE" + KEY).expect(409);
        ann.send("DELETE" + KEY + "?force=true").expect(204);
        ann.send("GET" + KEY).expect(404);
    }

    @Test
    void aTenantCannotReadOrChangeAKeyOutsideItsPrefix() {
        for (ApiClient owner : List.of(ann, api.admin)) {
            JsonNode key = owner.send(CREATE).expect(200);
            assertEquals(List.of(), bob.list("/v1/host-keys"));
            List.of("GET" + KEY, ROTATE, CONFIRM).forEach(each -> bob.send(each).expect(404));
            bob.send(CREATE).expect(409);
            bob.send("POST /v1/host-keys {'host':'nqn.h','prefix':'a-'}").expect(403);
            bob.send("POST /v1/host-keys {'host':'nqn.h','prefix':''}").expect(403);
            bob.send("DELETE" + KEY).expect(403);
            assertEquals(key, owner.send("GET" + KEY).expect(200));
            owner.send("DELETE" + KEY).expect(204);
        }
    }

    @Test
    void aTenantsKeyNeverOpensAnotherTenantsVolume() {
        publish("a-1@s");
        bob.send(CREATE).expectProblem(403, "DENIED", "outside the prefix");
        bob.send(CREATE.replace("nqn.h", MachineNqn.of("db"))).expect(403);
        ann.send(CREATE).expect(200);
        assertDenied(publish("b-1"));
        assertDenied(publish("b-1@s"));
        assertDenied(api.cluster.submit(new Command.RenameVolume("a-1", "b-2", true)));
        assertInstanceOf(Answer.Volume.class, publish("a-1"));
    }

    @Test
    void aWrongSealingKeyStoresNothingAndNamesNoOtherHost() throws IOException {
        ann.send(CREATE).expect(200);
        Files.writeString(directory.resolve(SealingKey.FILE), SealingKey.generate());
        String refusal = bob.send(CREATE.replace("nqn.h", "nqn.b")).text();
        assertTrue(refusal.contains("does not decrypt") && !refusal.contains("nqn.h"), refusal);
        assertEquals(1, api.admin.list("/v1/host-keys").size());
    }

    @Test
    void aListHasAllPagesOfTheTable() {
        int count = Query.ListHostKeys.MAX_ROWS + 1;
        for (int i = 0; i < count; i++) {
            api.cluster.accept(new Command.CreateHostKey("nqn." + i, "", "a2V5"));
        }
        assertEquals(count, api.admin.list("/v1/host-keys").size());
    }
}
