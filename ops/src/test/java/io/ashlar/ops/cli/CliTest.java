package io.ashlar.ops.cli;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.ExpireServer;
import io.ashlar.metadata.api.Command.ReportDevice;
import io.ashlar.metadata.api.Command.ReturnServer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Tests the command line against an in-memory metadata group. */
class CliTest extends CommandRunner {

    private static final long GIB = 1L << 30;

    private final MemoryCluster catalog = new MemoryCluster(() -> 1_000);
    private final List<List<HostPort>> connections = new ArrayList<>();

    @BeforeEach
    void threeServers() {
        for (int i = 1; i <= 3; i++) {
            catalog.register(i, "server-" + i, "zone-" + i, device(i, "/disk" + i, 100 * GIB));
            catalog.heartbeat(i, ServerReport.NONE);
        }
        connectTo(catalog);
        connector =
                (InMemoryGroup)
                        (group, _) -> {
                            connections.add(group);
                            return catalog;
                        };
    }

    @Test
    void createsAVolumeAndShowsItsTablesAsJson() throws Exception {
        run("volume create demo --size 2GiB --mirrors 3");

        JsonNode shown = json("volume show demo -o json");

        assertEquals("demo", shown.get("name").asString());
        assertEquals(2 * GIB, shown.get("size").asLong());
        assertTrue(shown.get("coordinator").isNull());
        assertEquals(0, shown.get("epoch").asLong());
        assertEquals(
                List.of("server-1", "server-2", "server-3"),
                shown.findValuesAsString("server").stream().sorted().toList());
        for (JsonNode mirror : shown.get("mirrors")) {
            assertTrue(mirror.get("inSync").asBoolean());
            assertFalse(mirror.get("device").asString().isEmpty());
        }
        assertEquals(3, shown.get("extents").get(0).get("inSync").size());
        assertEquals("nbd://127.0.0.1:8001/demo", shown.get("uris").get(0).asString());
    }

    @Test
    void showsTheThreeTablesAsText() {
        run("volume create demo --size 20GiB --mirrors 2");

        succeeds("volume show demo");

        List<String> lines = out.lines().toList();
        assertTrue(
                lines.contains("demo  1   20GiB  2        16GiB  1            -            0"),
                out);
        assertTrue(lines.contains("2       1      3,4      3,4      1        -"), out);
        assertEquals(4, lines.stream().filter(line -> line.endsWith("  yes")).count(), out);
        assertTrue(lines.contains("nbd://127.0.0.1:8002/demo"), out);
    }

    @Test
    void listsAndDeletesVolumes() throws Exception {
        run("volume create b --size 1G");
        run("volume create a --size 1G");

        assertEquals(List.of("a", "b"), json("volume list -o json").findValuesAsString("name"));
        succeeds("volume delete a");
        assertEquals("deleted a\n", out);
        assertEquals(List.of("b"), json("volume list -o json").findValuesAsString("name"));
    }

    @Test
    void listsServersWithTheirDevices() throws Exception {
        JsonNode servers = json("-o json server list").get("servers");

        assertEquals(3, servers.size());
        assertEquals("alive", servers.get(0).get("state").asString());
        assertEquals("/disk1", servers.get(0).get("devices").get(0).get("path").asString());
    }

    @Test
    void showsTheStatusOfTheCluster() throws Exception {
        JsonNode status = json("status -o json");

        assertEquals(3, status.get("serversAlive").asInt());
        assertEquals("catalog", status.get("leader").asString());
    }

    @Test
    void statusAndDoctorShowAnUnfinishedUpgrade() throws Exception {
        for (int i = 1; i <= 3; i++) {
            ServerReport report =
                    new ServerReport(i == 3 ? "0.1.0" : "0.2.0", List.of(), List.of());
            catalog.heartbeat(i, report);
        }
        String versions = "0.1.0 on server server-3; 0.2.0 on servers server-1, server-2";

        succeeds("status", "\nversion   upgrade unfinished: " + versions);
        JsonNode status = json("status -o json");
        assertTrue(status.get("upgradeUnfinished").asBoolean());
        assertEquals(
                "{\"version\":\"0.1.0\",\"metadataPeers\":[],\"servers\":[\"server-3\"]}",
                status.at("/versions/0").toString());
        // Scripts wait for an empty list between the steps of an upgrade.
        assertEquals(0, status.get("problems").size());

        ashlar(1, "doctor -o json");
        JsonNode doctor = Json.MAPPER.readTree(out);
        assertEquals(status.get("versions"), doctor.get("versions"));
        assertTrue(doctor.get("problems").toString().contains(versions), out);
    }

    @Test
    void takesOneServerOfAVolumeThroughMaintenance() throws Exception {
        run("volume create demo --size 1GiB --mirrors 3");

        succeeds("server maintenance enter server-2 --for 30min");
        assertEquals(
                "server-2 is in maintenance mode until 1970-01-01T00:30:01Z and can be stopped",
                out.strip());
        fails("volume 'demo' would keep 1 of 3 copies", "server maintenance enter server-3");
        assertEquals("maintenance", json("status -o json").at("/problems/0/kind").asString());
        assertEquals(
                "1970-01-01T00:30:01Z",
                json("server list -o json").at("/servers/1/maintenance/until").asString());

        catalog.expire(2);
        run("server list");
        assertTrue(out.contains("expired maintenance"), out);
        run("explain demo");
        assertTrue(out.contains("not rebuilt elsewhere"), out);

        catalog.submit(new ReturnServer(new ServerId("server-2"), 2));
        assertTrue(json("server maintenance exit server-2 -o json").get("inSync").asBoolean());
        succeeds("server maintenance enter server-3");
        succeeds("server maintenance enter server-1 --force");
    }

    @Test
    void reportsWhyADrainCannotFinish() throws Exception {
        run("volume create demo --size 1GiB --mirrors 3");

        succeeds("server drain server-2");
        assertTrue(out.startsWith("draining server-2\nwarning: "), out);
        assertTrue(out.contains("add a server"), out);
        succeeds("server list", "add a server");
        assertEquals(
                "drain-stuck",
                json("status -o json").get("problems").get(0).get("kind").asString());
    }

    @Test
    void showsDegradedVolumes() throws Exception {
        run("volume create demo --size 1GiB --mirrors 3");
        catalog.expire(3);

        JsonNode volume = json("volume list -o json").get("volumes").get(0);
        assertEquals("degraded", volume.get("health").asString());
        assertEquals(3, volume.get("mirrorsInSync").asInt());
        assertEquals(2, volume.get("mirrorsReachable").asInt());
        succeeds("volume list", "degraded 2/3");
        succeeds("status", "warning: volume 'demo' has 2 of 3 mirrors");
    }

    @Test
    void removesLostServersAndDevices() throws Exception {
        fails("alive", "server remove server-3");
        catalog.expire(3);
        succeeds("server remove server-3");
        assertEquals("removed server-3\n", out);

        DeviceId device = new DeviceId(new UUID(4, 1));
        catalog.submit(new ReportDevice(new ServerId("server-1"), device, true));
        succeeds("device remove server-1 /disk1");
        JsonNode servers = json("server list -o json").get("servers");
        assertEquals(2, servers.size());
        assertEquals(0, servers.get(0).get("devices").size());
        fails("/disk1", "device remove server-1 /disk1");
    }

    @Test
    void settingsWithoutOptionsShowsTheCurrentValues() {
        succeeds("settings --repair-after 77");
        succeeds("settings", "after 77 s");
    }

    @Test
    void takesTheGroupFromTheOptionBeforeTheEnvironment() {
        String group = Objects.requireNonNull(environment.get(Session.GROUP_VARIABLE));
        run("--metadata 127.0.0.1:1,127.0.0.2:2 volume list");
        run("volume list");

        assertEquals(
                List.of(
                        List.of(new HostPort("127.0.0.1", 1), new HostPort("127.0.0.2", 2)),
                        List.of(HostPort.parse(group))),
                connections);
    }

    @Test
    void saysHowToNameTheGroupWhenNoneIsNamed() {
        environment.clear();
        ashlar(1, "volume list");
        assertEquals(
                "ashlar: no metadata group is named: add --metadata HOST:PORT,... or set"
                        + " ASHLAR_METADATA\n",
                err);
    }

    @Test
    void refusesADuplicateNameInOneLine() {
        run("volume create demo --size 1GiB");

        ashlar(1, "volume create demo --size 1GiB");

        assertEquals(1, err.lines().count(), err);
        assertTrue(err.startsWith("ashlar: ") && err.contains("demo"), err);
        assertEquals("", out);
    }

    @Test
    void givesErrorsAsJsonWhereJsonIsAskedFor() throws Exception {
        ashlar(1, "volume show none -o json");

        JsonNode error = Json.MAPPER.readTree(err).get("error");
        assertEquals("NOT_FOUND", error.get("code").asString());
        assertEquals(2, error.get("number").asInt());
        assertTrue(error.get("message").asString().contains("none"));
    }

    @Test
    void refusesInvalidSizesAndMirrorCounts() {
        String[][] requests = {
            {"--size", "0"},
            {"--size", "1000"},
            {"--size", "8000PiB"},
            {"--size", "1GiB", "--mirrors", "4"},
            {"--size", "1GiB", "--mirrors", "0"},
            {"--size", "1GiB", "--mirrors", "9"},
            {"--size", "1GiB", "--mirrors", "2", "--min-in-sync", "3"},
        };
        for (String[] request : requests) {
            List<String> args = new ArrayList<>(List.of("volume", "create", "odd"));
            args.addAll(List.of(request));
            assertEquals(1, run(args.toArray(String[]::new)), () -> args + out);
            assertEquals(1, err.lines().count(), err);
        }
    }

    @Test
    void namesTheWrongOptionInOneLine() {
        ashlar(2, "volume create demo --size two");
        assertEquals(1, err.lines().count(), err);
        assertTrue(err.contains("--size") && err.contains("'two' is not a size"), err);
        assertFalse(err.contains("io.ashlar"), err);

        fails(2, "'nowhere' is not host:port", "--metadata nowhere status");

        ashlar(2, "volume");
        ashlar(2, "volume create demo");
        ashlar(2, "volumes");
        assertEquals(2, run());
    }

    @Test
    void aWrongGroupInTheEnvironmentIsNamedInOneLine() {
        String group = Objects.requireNonNull(environment.put(Session.GROUP_VARIABLE, "m1"));
        ashlar(1, "status");
        assertTrue(err.contains(Session.GROUP_VARIABLE) && err.contains("'m1' is not"), err);
        assertEquals(1, err.lines().count(), err);
        succeeds("--metadata " + group + " status");
        succeeds("completion bash");
    }

    @Test
    void printsUsageErrorsAsJsonOnRequest() throws Exception {
        for (String[] words :
                new String[][] {
                    {"-o", "json", "volume", "create", "demo"},
                    {"volume", "create", "demo", "--size", "two", "--output=json"}
                }) {
            assertEquals(2, run(words));
            JsonNode error = Json.MAPPER.readTree(err).get("error");
            assertEquals("INVALID", error.get("code").asString());
            assertTrue(error.get("message").asString().contains("--size"), err);
        }
    }

    @Test
    void overridesOnlyWithTheLossAccepted() throws Exception {
        run("volume create demo --size 1GiB --mirrors 2");
        VolumeView made = catalog.volume("demo");
        ExtentRow row = made.extents().getFirst();
        ServerRow one = serverOf(made, row.mirrors().get(0));
        ServerRow other = serverOf(made, row.mirrors().get(1));
        catalog.markOutOfSync(made, row.mirrors().get(1), (int) other.nonce());
        String override =
                "volume override demo --reason burnt --operator ann --mirror "
                        + row.mirrors().get(1);

        ashlar(1, override);
        assertTrue(out.contains("Nothing was changed"), out);
        String lost = "mirror " + row.mirrors().get(0) + " on " + one.id();
        assertTrue(out.contains("Only " + lost), out);

        String accepted = override + " --accept-loss";
        fails("needs no override", accepted);

        catalog.submit(new ExpireServer(one.id(), one.nonce()));
        succeeds(accepted, "abandoned: " + lost);
        JsonNode kept =
                json("volume show demo -o json").get("extents").get(0).get("overrides").get(0);
        assertEquals("burnt", kept.get("reason").asString());
        assertEquals("ann", kept.get("operator").asString());
        assertTrue(kept.get("waits").asBoolean());
        run("volume show demo");
        assertTrue(out.contains("overrides by operators"), out);
    }

    private static ServerRow serverOf(VolumeView view, MirrorId mirror) {
        LocationRow at = Objects.requireNonNull(view.locations().get(mirror));
        return Objects.requireNonNull(view.servers().get(at.server()));
    }

    @Test
    void filtersEventsByVolumeOrServer() throws Exception {
        succeeds("volume create db --size 1GiB");
        catalog.expire(2);
        JsonNode events = json("events --server server-2 --json").get("events");
        assertEquals(
                List.of("server-joined", "server-gone"), events.findValuesAsString("kind"), out);
        assertEquals("1970-01-01T00:00:01Z", events.get(1).get("at").asString());
        succeeds("events --volume db");
        assertTrue(out.endsWith("  volume db was created, 1GiB (by alice@store-1)\n"), out);
        succeeds("events --last 1");
        assertTrue(out.endsWith("  server-2 is down\n"), out);
        succeeds("explain", "since  ");
    }

    @Test
    void theNewestEventsAreReadWithoutTheOthers() throws Exception {
        for (int i = 0; i < 20; i++) {
            catalog.create("v" + i, 1);
        }
        AtomicInteger read = new AtomicInteger();
        catalog.on(Query.ReadNews.class)
                .after((_, answer) -> read.addAndGet(((Answer.News) answer).rows().size()));
        succeeds("events --last 2", "v18", "v19");
        assertEquals(3, read.get());
        succeeds("events --last 2 --volume v0", "volume v0 was created");
    }
}
