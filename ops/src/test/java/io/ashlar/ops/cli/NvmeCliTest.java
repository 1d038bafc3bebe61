package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.server.NvmeConfig;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.ExtentCut;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.cli.session.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests the commands and options for NVMe against an in-memory metadata group. */
class NvmeCliTest implements MetadataClient {

    private static final Holder SERVER = new Holder(new ServerId("server-1"), 7);
    private static final String HOST = "nqn.2014-08.org.nvmexpress:uuid:1";
    private static final SubsystemNqn DB =
            new SubsystemNqn(new ClusterId(new UUID(1, 2)), new VolumeId(1), Optional.empty());

    private final Catalog catalog = new Catalog(DB.cluster());
    private UnaryOperator<Command> understood = UnaryOperator.identity();
    private String out = "";
    private String err = "";

    @BeforeEach
    void oneVolume() {
        catalog.submit(
                new Command.RegisterServer(
                        SERVER.server(),
                        new UUID(3, 1),
                        SERVER.nonce(),
                        "zone",
                        new HostPort("127.0.0.1", 7001),
                        new HostPort("127.0.0.1", 8001),
                        List.of(
                                new Command.OfferedDevice(
                                        new DeviceId(new UUID(4, 1)), "/disk", 1L << 40))));
        ServerReport report = ServerReport.NONE.withAbilities(ServerReport.ABILITIES);
        catalog.ask(new Query.Heartbeat(SERVER.server(), SERVER.nonce(), report));
        listen(Optional.of(new HostPort("::1", 4420)));
        succeeds("volume create db --size 1GiB --mirrors 1 --block-size 4096");
    }

    private void listen(Optional<HostPort> address) {
        catalog.submit(new Command.AdvertiseNvme(SERVER, address));
    }

    @Override
    public Answer submit(Command command) {
        return catalog.submit(understood.apply(command));
    }

    /** The coordinator starts its next epoch after it has been polled once. */
    @Override
    public Answer ask(Query query) {
        Answer answer = catalog.ask(query);
        if (query instanceof Query.ReadVolume && db().outgrown()) {
            catalog.submit(new Command.ReleaseLease(DB.volume(), SERVER, db().lease().epoch()));
            coordinate();
        }
        return answer;
    }

    @Override
    public void close() {}

    private VolumeRow db() {
        return catalog.tables().volumes().get(DB.volume()).orElseThrow();
    }

    private void coordinate() {
        catalog.submit(new Command.AcquireLease(DB.volume(), SERVER, false));
    }

    private void takeSnapshot() {
        coordinate();
        catalog.submit(
                new Command.PlanSnapshots(
                        new UUID(5, 5), List.of(new Command.WantedSnapshot("db", "s")), 0));
        List<ExtentCut> cuts = List.of(new ExtentCut(db().extents().getFirst(), 1, 9));
        catalog.submit(new Command.SnapshotTaken(DB.volume(), new SnapshotId(2), 1, cuts));
    }

    private int run(String line) {
        StringWriter printed = new StringWriter();
        StringWriter errors = new StringWriter();
        String[] words = line.split(" ");
        int code =
                Ashlar.commandLine(
                                InMemoryGroup.of(this),
                                Map.of(Session.GROUP_VARIABLE, "127.0.0.1:6001"),
                                new PrintWriter(printed, true),
                                new PrintWriter(errors, true),
                                words)
                        .execute(words);
        out = printed.toString();
        err = errors.toString();
        return code;
    }

    private String succeeds(String line) {
        assertEquals(0, run(line), () -> err);
        return out;
    }

    private void fails(String reason, String line) {
        assertEquals(1, run(line), () -> out + err);
        assertContains(reason, err);
    }

    private JsonNode json(String line) throws IOException {
        return new ObjectMapper().readTree(succeeds(line));
    }

    private static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void aPublicationRequiresAuthenticationUntilThatIsTurnedOff() throws IOException {
        String publish = "volume publish db --json --host " + HOST;
        JsonNode plain = json(publish);
        assertEquals("false", plain.get("requireAuth").asText());

        catalog.ask(
                new Query.ReportPaths(
                        SERVER.server(), SERVER.nonce(), 0, List.of(), List.of(), true));
        JsonNode required = json(publish + " --require-auth on");
        assertEquals("true", required.get("requireAuth").asText());
        assertEquals(plain.get("subsystem"), required.get("subsystem"));
        assertContains("--dhchap-secret SECRET", succeeds("volume publish db --host " + HOST));

        assertContains(HOST + " must authenticate for db", succeeds("volume show db"));
        assertEquals(HOST, json("-o json volume show db").at("/authRequired/0/host").asText());

        assertEquals(plain, json(publish + " --require-auth off"));
        assertEquals(0, json("-o json volume show db").get("authRequired").size());
        fails("needs --host", "volume publish db --node vm --require-auth on");
    }

    @Test
    void publishPrintsTheCommandsForTheHost() throws IOException {
        String text = succeeds("volume publish db --host " + HOST);

        String device = "/dev/disk/by-id/nvme-uuid." + DB.namespaceUuid();
        String options = "-t tcp -a ::1 -s 4420 -q " + HOST + " --ctrl-loss-tmo -1";
        assertContains("  nvme connect-all " + options + "\n", text);
        assertContains("  nvme connect " + options + " -n " + DB + "\n", text);
        assertContains(device, text);
        JsonNode again = json("volume publish db --json --host " + HOST);
        assertEquals(DB.toString(), again.path("subsystem").asText());
        assertEquals(DB.namespaceUuid().toString(), again.path("uuid").asText());
        assertEquals(device, again.path("device").asText());
        assertEquals("[\"[::1]:4420\"]", again.path("addresses").toString());
    }

    @Test
    void publishingAgainGivesAnotherSubsystemAndTheSameDevice() throws IOException {
        JsonNode first = json("volume publish db --json --host " + HOST);
        succeeds("volume unpublish db --host " + HOST);

        String text = succeeds("volume publish db --host " + HOST);

        assertContains("-q " + HOST + " --ctrl-loss-tmo -1 -n " + DB + ":p3\n", text);
        assertContains("nvme disconnect", text);
        JsonNode shown = json("-o json volume show db");
        assertEquals(HOST, shown.at("/publications/0/node").asText());
        assertEquals(DB + ":p3", shown.at("/nvme/0/subsystem").asText());
        assertEquals(first.path("device"), shown.at("/nvme/0/device"));
        succeeds("volume unpublish db --host " + HOST);
        assertEquals(List.of(), db().publications().rows());
    }

    @Test
    void anNqnIsQuotedForTheShell() {
        assertContains(
                "-q 'nqn.a;b'\\''c' --ctrl-loss-tmo -1\n",
                succeeds("volume publish db --host nqn.a;b'c"));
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
                "nbd://127.0.0.1:8001/db:1", succeeds("volume publish db --node vm --shared"));
        assertEquals(
                "db:2",
                json("volume publish db --node vm2 --shared --json").path("export").asText());
    }

    @Test
    void publishRefusesWhatNoHostCouldUse() {
        fails("either --host", "volume publish db");
        fails("either --host", "volume publish db --node vm --host " + HOST);
        fails("/etc/nvme/hostnqn", "volume publish db --host vm");
        fails("with --host", "volume publish db --node " + HOST);
        listen(Optional.empty());
        fails("after all metadata peers run this version", "volume publish db --host " + HOST);
        assertEquals(Publications.NONE, db().publications());
    }

    @Test
    void showAndListNameTheHostsAndAddresses() throws IOException {
        succeeds("volume publish db --read-only --host " + HOST);
        takeSnapshot();
        succeeds("volume publish db@s --host " + HOST);

        JsonNode shown = json("-o json volume show db");
        assertEquals(4096, shown.path("blockSize").asInt());
        assertEquals(List.of("db", "db@s"), shown.path("nvme").findValuesAsText("name"));
        assertEquals(
                List.of(DB.toString(), DB + ":2"),
                shown.path("nvme").findValuesAsText("subsystem"));
        assertContains("NVMe, at [::1]:4420", succeeds("volume show db"));
        assertContains("block size\n4096 bytes", out);
        assertContains("[::1]:4420", succeeds("server list"));
        assertContains("NBD MIRRORS DEVICES VERSION NVME", out.replaceAll(" +", " "));

        succeeds("volume unpublish db@s --host " + HOST);
        assertEquals(
                List.of("db"),
                json("-o json volume show db").path("nvme").findValuesAsText("name"));
        listen(Optional.empty());
        assertFalse(succeeds("server list").contains("NVME"), out);
    }

    @Test
    void aPublishedVolumeIsNotReverted() {
        takeSnapshot();
        succeeds("volume publish db --host " + HOST);
        fails("'ashlar volume unpublish' first", "snapshot revert db@s");
        fails("'ashlar volume unpublish' first", "snapshot revert db@s --force");
    }

    @Test
    void aVolumeIsNotLeftWithABlockSizeThatAnOlderGroupChose() {
        understood =
                command ->
                        command instanceof Command.CreateVolume c
                                ? new Command.CreateVolume(
                                        c.request(), c.name(), c.sizeBytes(), 0, c.policy())
                                : command;
        fails(
                "without 4096-byte blocks",
                "volume create v --size 1GiB --mirrors 1 --block-size 4096");
        fails("no volume 'v'", "volume show v");
    }

    private static Optional<NvmeConfig> config(String... words) {
        return CommandLine.populateCommand(new NvmeOptions(), words).config();
    }

    private static Optional<NvmeConfig> listener(String host, int port, int discoveryPort) {
        return Optional.of(
                new NvmeConfig(new HostPort(host, port), Optional.empty(), discoveryPort));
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
