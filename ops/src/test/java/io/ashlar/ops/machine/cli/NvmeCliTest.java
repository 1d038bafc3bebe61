package io.ashlar.ops.machine.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import io.ashlar.dataplane.server.NvmeConfig;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.testing.SealedTls;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Tests the commands and options for NVMe against an in-memory metadata group. */
class NvmeCliTest extends CommandRunner {

    private static final Holder SERVER = new Holder(new ServerId("server-1"), 1);
    private static final String HOST = "nqn.2014-08.org.nvmexpress:uuid:1";
    private static final SubsystemNqn DB =
            new SubsystemNqn(new ClusterId(new UUID(1, 2)), new VolumeId(1), Optional.empty());

    private final MemoryCluster catalog = new MemoryCluster(() -> 0);
    private final FaultyClient client = new FaultyClient(catalog);

    @BeforeEach
    void oneVolume() {
        connectTo(client);
        client.on(Query.ReadVolume.class).after((_, _) -> advanceEpoch());
        catalog.addServer(1);
        listen(Optional.of(new HostPort("::1", 4420)));
        succeeds("volume create db --size 1GiB --mirrors 1 --block-size 4096");
    }

    private void listen(Optional<HostPort> address) {
        catalog.submit(new Command.AdvertiseNvme(SERVER, address));
    }

    /** The coordinator starts its next epoch after it has been polled once. */
    private void advanceEpoch() {
        if (db().outgrown()) {
            catalog.submit(new Command.ReleaseLease(DB.volume(), SERVER, db().lease().epoch()));
            coordinate();
        }
    }

    private VolumeRow db() {
        return catalog.tables().volumes().get(DB.volume()).orElseThrow();
    }

    private void coordinate() {
        catalog.submit(new Command.AcquireLease(DB.volume(), SERVER, false));
    }

    @Test
    void aRepeatedRotationSaysThatItsKeyIsNotNew(@TempDir Path folder) {
        environment.put(
                "ASHLAR_TLS", SealedTls.create(folder.resolve("tls")).directory().toString());
        succeeds("host-key create " + HOST);
        String rotated = succeeds("host-key rotate " + HOST);
        assertFalse(err.contains("No new key"), err);

        assertEquals(rotated, succeeds("host-key rotate " + HOST));
        assertContains(err, "No new key");
    }

    @Test
    void aPublicationRequiresAuthenticationUntilThatIsTurnedOff() throws IOException {
        String publish = "volume publish db --json --host " + HOST;
        JsonNode plain = json(publish);
        assertEquals("false", plain.get("requireAuth").asString());

        catalog.ask(
                new Query.ReportPaths(
                        SERVER.server(), SERVER.nonce(), 0, List.of(), List.of(), true));
        JsonNode required = json(publish + " --require-auth on");
        assertEquals("true", required.get("requireAuth").asString());
        assertEquals(plain.get("subsystem"), required.get("subsystem"));
        assertContains(succeeds("volume publish db --host " + HOST), "--dhchap-secret SECRET");

        assertContains(succeeds("volume show db"), HOST + " must authenticate for db");
        assertEquals(HOST, json("-o json volume show db").at("/authRequired/0/host").asString());

        assertEquals(plain, json(publish + " --require-auth off"));
        assertEquals(0, json("-o json volume show db").get("authRequired").size());
        fails("needs --host", "volume publish db --node vm --require-auth on");
    }

    @Test
    void publishPrintsTheCommandsForTheHost() throws IOException {
        String text = succeeds("volume publish db --host " + HOST);

        String device = "/dev/disk/by-id/nvme-uuid." + DB.namespaceUuid();
        String options = "-t tcp -a ::1 -s 4420 -q " + HOST + " --ctrl-loss-tmo -1";
        assertContains(text, "  nvme connect-all " + options + "\n");
        assertContains(text, "  nvme connect " + options + " -n " + DB + "\n");
        assertContains(text, device);
        JsonNode again = json("volume publish db --json --host " + HOST);
        assertEquals(DB.toString(), again.path("subsystem").asString());
        assertEquals(DB.namespaceUuid().toString(), again.path("uuid").asString());
        assertEquals(device, again.path("device").asString());
        assertEquals("[\"[::1]:4420\"]", again.path("addresses").toString());
    }

    @Test
    void publishingAgainGivesAnotherSubsystemAndTheSameDevice() throws IOException {
        JsonNode first = json("volume publish db --json --host " + HOST);
        succeeds("volume unpublish db --host " + HOST);

        String text = succeeds("volume publish db --host " + HOST);

        assertContains(text, "-q " + HOST + " --ctrl-loss-tmo -1 -n " + DB + ":p3\n");
        assertContains(text, "nvme disconnect");
        JsonNode shown = json("-o json volume show db");
        assertEquals(HOST, shown.at("/publications/0/node").asString());
        assertEquals(DB + ":p3", shown.at("/nvme/0/subsystem").asString());
        assertEquals(first.path("device"), shown.at("/nvme/0/device"));
        succeeds("volume unpublish db --host " + HOST);
        assertEquals(List.of(), db().publications().rows());
    }

    @Test
    void anNqnIsQuotedForTheShell() {
        assertContains(
                succeeds("volume publish db --host nqn.a;b'c"),
                "-q 'nqn.a;b'\\''c' --ctrl-loss-tmo -1\n");
    }

    @Test
    void publishReturnsWhenTheCoordinatorEnforcesIt() {
        coordinate();
        succeeds("volume publish db --host " + HOST);
        assertFalse(db().outgrown());
    }

    @Test
    void publishDoesNotWaitForADeadCoordinator() {
        coordinate();
        catalog.submit(new Command.ExpireServer(SERVER.server(), SERVER.nonce()));
        succeeds("volume publish db --host " + HOST);
        assertTrue(db().outgrown());
    }

    @Test
    void anNbdClientGetsItsExportName() throws IOException {
        assertContains(
                succeeds("volume publish db --node vm --shared"), "nbd://127.0.0.1:8001/db:1");
        assertEquals(
                "db:2",
                json("volume publish db --node vm2 --shared --json").path("export").asString());
    }

    @Test
    void publishRefusesWhatNoHostCouldUse() {
        fails("either --host", "volume publish db");
        fails("either --host", "volume publish db --node vm --host " + HOST);
        fails("/etc/nvme/hostnqn", "volume publish db --host vm");
        fails("with --host", "volume publish db --node " + HOST);
        listen(Optional.empty());
        fails("start the servers with --nvme HOST", "volume publish db --host " + HOST);
        assertEquals(Publications.NONE, db().publications());
    }

    @Test
    void showAndListNameTheHostsAndAddresses() throws IOException {
        succeeds("volume publish db --read-only --host " + HOST);
        catalog.takeSnapshot("db", "s");
        succeeds("volume publish db@s --host " + HOST);

        JsonNode shown = json("-o json volume show db");
        assertEquals(4096, shown.path("blockSize").asInt());
        assertEquals(List.of("db", "db@s"), shown.path("nvme").findValuesAsString("name"));
        assertEquals(
                List.of(DB.toString(), DB + ":2"),
                shown.path("nvme").findValuesAsString("subsystem"));
        assertContains(succeeds("volume show db"), "NVMe, at [::1]:4420");
        assertContains(out, "block size\n4096 bytes");
        assertContains(succeeds("server list"), "[::1]:4420");
        assertContains(out.replaceAll(" +", " "), "NBD MIRRORS DEVICES VERSION NVME");

        succeeds("volume unpublish db@s --host " + HOST);
        assertEquals(
                List.of("db"),
                json("-o json volume show db").path("nvme").findValuesAsString("name"));
        listen(Optional.empty());
        assertFalse(succeeds("server list").contains("NVME"), out);
    }

    @Test
    void aPublishedVolumeIsNotReverted() {
        catalog.takeSnapshot("db", "s");
        succeeds("volume publish db --host " + HOST);
        fails("'ashlar volume unpublish' first", "snapshot revert db@s");
        fails("'ashlar volume unpublish' first", "snapshot revert db@s --force");
    }

    private static Optional<NvmeConfig> config(String... words) {
        return CommandLine.populateCommand(new NvmeOptions(), words).config();
    }

    private static Optional<NvmeConfig> listener(String host, int port, int discoveryPort) {
        return Optional.of(
                new NvmeConfig(
                        new HostPort(host, port),
                        Optional.empty(),
                        discoveryPort,
                        HostSecrets.NONE));
    }

    @Test
    void theListenerIsOffByDefaultAndHasStandardPorts() {
        assertEquals(Optional.empty(), config());
        assertEquals(listener("host", 4420, 8009), config("--nvme", "host"));
        assertEquals(listener("fd00::1", 4420, 8009), config("--nvme", "fd00::1"));
        assertEquals(listener("fd00::1", 4420, 8009), config("--nvme", "[fd00::1]"));
        assertEquals(listener("fd00::1", 5, 0), config("--nvme", "[fd00::1]:5"));
        assertEquals(
                listener("host", 4420, 0), config("--nvme", "host", "--nvme-discovery-port", "0"));
        assertEquals(
                Optional.of(new HostPort("outside", 5)),
                config("--nvme", "0.0.0.0:5", "--advertise-nvme", "outside")
                        .flatMap(NvmeConfig::advertised));
        assertThrows(IllegalArgumentException.class, () -> config("--advertise-nvme", "host"));
        assertThrows(IllegalArgumentException.class, () -> config("--nvme", "host:port"));
    }
}
