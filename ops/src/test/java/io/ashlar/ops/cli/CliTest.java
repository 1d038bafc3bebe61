package io.ashlar.ops.cli;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.AcquireLease;
import io.ashlar.metadata.api.Command.ChangeMembers;
import io.ashlar.metadata.api.Command.ExpireServer;
import io.ashlar.metadata.api.Command.RemoveMember;
import io.ashlar.metadata.api.Command.ReportDevice;
import io.ashlar.metadata.api.Command.ReturnServer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the command line against an in-memory metadata group. */
class CliTest extends CommandRunner {

    private static final long GIB = 1L << 30;

    private final MemoryCluster catalog = new MemoryCluster(() -> 1_000);
    private final List<List<HostPort>> connections = new ArrayList<>();

    @BeforeEach
    void threeServers() {
        for (int i = 1; i <= 3; i++) {
            catalog.register(i, "server-" + i, "zone-" + i, device(i, "/disk" + i, 100 * GIB));
        }
        connectTo(catalog);
        connector =
                (InMemoryGroup)
                        (group, _) -> {
                            connections.add(group);
                            return catalog;
                        };
    }

    private JsonNode json(String... args) throws Exception {
        assertEquals(0, run(args), () -> err);
        return new ObjectMapper().readTree(out);
    }

    @Test
    void createsAVolumeAndShowsItsTablesAsJson() throws Exception {
        run("volume", "create", "demo", "--size", "2GiB", "--mirrors", "3");

        JsonNode shown = json("volume", "show", "demo", "-o", "json");

        assertEquals("demo", shown.get("name").asText());
        assertEquals(2 * GIB, shown.get("size").asLong());
        assertTrue(shown.get("coordinator").isNull());
        assertEquals(0, shown.get("epoch").asLong());
        assertEquals(
                List.of("server-1", "server-2", "server-3"),
                shown.findValuesAsText("server").stream().sorted().toList());
        for (JsonNode mirror : shown.get("mirrors")) {
            assertTrue(mirror.get("inSync").asBoolean());
            assertFalse(mirror.get("device").asText().isEmpty());
        }
        assertEquals(3, shown.get("extents").get(0).get("inSync").size());
        assertEquals("nbd://127.0.0.1:8001/demo", shown.get("uris").get(0).asText());
    }

    @Test
    void showsTheThreeTablesAsText() {
        run("volume", "create", "demo", "--size", "20GiB", "--mirrors", "2");

        assertEquals(0, run("volume", "show", "demo"), () -> err);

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
        run("volume", "create", "b", "--size", "1G");
        run("volume", "create", "a", "--size", "1G");

        assertEquals(
                List.of("a", "b"), json("volume", "list", "-o", "json").findValuesAsText("name"));
        assertEquals(0, run("volume", "delete", "a"), () -> err);
        assertEquals("deleted a\n", out);
        assertEquals(List.of("b"), json("volume", "list", "-o", "json").findValuesAsText("name"));
    }

    @Test
    void listsServersWithTheirDevices() throws Exception {
        JsonNode servers = json("-o", "json", "server", "list").get("servers");

        assertEquals(3, servers.size());
        assertEquals("alive", servers.get(0).get("state").asText());
        assertEquals("/disk1", servers.get(0).get("devices").get(0).get("path").asText());
    }

    @Test
    void showsTheStatusOfTheCluster() throws Exception {
        JsonNode status = json("status", "-o", "json");

        assertEquals(3, status.get("serversAlive").asInt());
        assertEquals("catalog", status.get("leader").asText());
    }

    @Test
    void statusAndDoctorShowAnUnfinishedUpgrade() throws Exception {
        for (int i = 1; i <= 3; i++) {
            ServerReport report =
                    new ServerReport(i == 3 ? "0.1.0" : "0.2.0", List.of(), List.of());
            catalog.heartbeat(i, report);
        }
        String versions = "0.1.0 on server server-3; 0.2.0 on servers server-1, server-2";

        assertEquals(0, run("status"), () -> err);
        assertTrue(out.contains("\nversion   upgrade unfinished: " + versions), out);
        JsonNode status = json("status", "-o", "json");
        assertTrue(status.get("upgradeUnfinished").asBoolean());
        assertEquals(
                "{\"version\":\"0.1.0\",\"metadataPeers\":[],\"servers\":[\"server-3\"]}",
                status.at("/versions/0").toString());
        // Scripts wait for an empty list between the steps of an upgrade.
        assertEquals(0, status.get("problems").size());

        assertEquals(1, run("doctor", "-o", "json"));
        JsonNode doctor = new ObjectMapper().readTree(out);
        assertEquals(status.get("versions"), doctor.get("versions"));
        assertTrue(doctor.get("problems").toString().contains(versions), out);
    }

    @Test
    void takesOneServerOfAVolumeThroughMaintenance() throws Exception {
        run("volume", "create", "demo", "--size", "1GiB", "--mirrors", "3");

        assertEquals(
                0, run("server", "maintenance", "enter", "server-2", "--for", "30min"), () -> err);
        assertEquals(
                "server-2 is in maintenance mode until 1970-01-01T00:30:01Z and can be stopped",
                out.strip());
        assertEquals(1, run("server", "maintenance", "enter", "server-3"));
        assertTrue(err.contains("volume 'demo' would keep 1 of 3 copies"), err);
        assertEquals("maintenance", json("status", "-o", "json").at("/problems/0/kind").asText());
        assertEquals(
                "1970-01-01T00:30:01Z",
                json("server", "list", "-o", "json").at("/servers/1/maintenance/until").asText());

        catalog.submit(new ExpireServer(new ServerId("server-2"), 2));
        run("server", "list");
        assertTrue(out.contains("expired maintenance"), out);
        run("explain", "demo");
        assertTrue(out.contains("not rebuilt elsewhere"), out);

        catalog.submit(new ReturnServer(new ServerId("server-2"), 2));
        assertTrue(
                json("server", "maintenance", "exit", "server-2", "-o", "json")
                        .get("inSync")
                        .asBoolean());
        assertEquals(0, run("server", "maintenance", "enter", "server-3"), () -> err);
        assertEquals(0, run("server", "maintenance", "enter", "server-1", "--force"), () -> err);
    }

    @Test
    void reportsWhyADrainCannotFinish() throws Exception {
        run("volume", "create", "demo", "--size", "1GiB", "--mirrors", "3");

        assertEquals(0, run("server", "drain", "server-2"), () -> err);
        assertTrue(out.startsWith("draining server-2\nwarning: "), out);
        assertTrue(out.contains("add a server"), out);
        assertEquals(0, run("server", "list"), () -> err);
        assertTrue(out.contains("add a server"), out);
        assertEquals(
                "drain-stuck",
                json("status", "-o", "json").get("problems").get(0).get("kind").asText());
    }

    @Test
    void showsDegradedVolumes() throws Exception {
        run("volume", "create", "demo", "--size", "1GiB", "--mirrors", "3");
        catalog.submit(new ExpireServer(new ServerId("server-3"), 3));

        JsonNode volume = json("volume", "list", "-o", "json").get("volumes").get(0);
        assertEquals("degraded", volume.get("health").asText());
        assertEquals(3, volume.get("mirrorsInSync").asInt());
        assertEquals(2, volume.get("mirrorsReachable").asInt());
        assertEquals(0, run("volume", "list"), () -> err);
        assertTrue(out.contains("degraded 2/3"), out);
        assertEquals(0, run("status"), () -> err);
        assertTrue(out.contains("warning: volume 'demo' has 2 of 3 mirrors"), out);
    }

    @Test
    void removesLostServersAndDevices() throws Exception {
        assertEquals(1, run("server", "remove", "server-3"));
        assertTrue(err.contains("alive"), err);
        catalog.submit(new ExpireServer(new ServerId("server-3"), 3));
        assertEquals(0, run("server", "remove", "server-3"), () -> err);
        assertEquals("removed server-3\n", out);

        DeviceId device = new DeviceId(new UUID(4, 1));
        catalog.submit(new ReportDevice(new ServerId("server-1"), device, true));
        assertEquals(0, run("device", "remove", "server-1", "/disk1"), () -> err);
        JsonNode servers = json("server", "list", "-o", "json").get("servers");
        assertEquals(2, servers.size());
        assertEquals(0, servers.get(0).get("devices").size());
        assertEquals(1, run("device", "remove", "server-1", "/disk1"));
        assertTrue(err.contains("/disk1"), err);
    }

    @Test
    void settingsWithoutOptionsShowsTheCurrentValues() {
        assertEquals(0, run("settings", "--repair-after", "77"), () -> err);
        assertEquals(0, run("settings"), () -> err);
        assertTrue(out.contains("after 77 s"), out);
    }

    @Test
    void takesTheGroupFromTheOptionBeforeTheEnvironment() {
        String group = Objects.requireNonNull(environment.get(Session.GROUP_VARIABLE));
        run("--metadata", "127.0.0.1:1,127.0.0.2:2", "volume", "list");
        run("volume", "list");

        assertEquals(
                List.of(
                        List.of(new HostPort("127.0.0.1", 1), new HostPort("127.0.0.2", 2)),
                        List.of(HostPort.parse(group))),
                connections);
    }

    @Test
    void saysHowToNameTheGroupWhenNoneIsNamed() {
        environment.clear();
        assertEquals(1, run("volume", "list"));
        assertEquals(
                "ashlar: no metadata group is named: add --metadata HOST:PORT,... or set"
                        + " ASHLAR_METADATA\n",
                err);
    }

    @Test
    void refusesADuplicateNameInOneLine() {
        run("volume", "create", "demo", "--size", "1GiB");

        assertEquals(1, run("volume", "create", "demo", "--size", "1GiB"));

        assertEquals(1, err.lines().count(), err);
        assertTrue(err.startsWith("ashlar: ") && err.contains("demo"), err);
        assertEquals("", out);
    }

    @Test
    void givesErrorsAsJsonWhereJsonIsAskedFor() throws Exception {
        assertEquals(1, run("volume", "show", "none", "-o", "json"));

        JsonNode error = new ObjectMapper().readTree(err).get("error");
        assertEquals("NOT_FOUND", error.get("code").asText());
        assertEquals(2, error.get("number").asInt());
        assertTrue(error.get("message").asText().contains("none"));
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
        assertEquals(2, run("volume", "create", "demo", "--size", "two"));
        assertEquals(1, err.lines().count(), err);
        assertTrue(err.contains("--size") && err.contains("'two' is not a size"), err);
        assertFalse(err.contains("io.ashlar"), err);

        assertEquals(2, run("--metadata", "nowhere", "status"));
        assertTrue(err.contains("'nowhere' is not host:port"), err);

        assertEquals(2, run("volume"));
        assertEquals(2, run("volume", "create", "demo"));
        assertEquals(2, run("volumes"));
        assertEquals(2, run());
    }

    @Test
    void aWrongGroupInTheEnvironmentIsNamedInOneLine() {
        String group = Objects.requireNonNull(environment.put(Session.GROUP_VARIABLE, "m1"));
        assertEquals(1, run("status"));
        assertTrue(err.contains(Session.GROUP_VARIABLE) && err.contains("'m1' is not"), err);
        assertEquals(1, err.lines().count(), err);
        assertEquals(0, run("--metadata", group, "status"), () -> err);
        assertEquals(0, run("completion", "bash"), () -> err);
    }

    @Test
    void printsUsageErrorsAsJsonOnRequest() throws Exception {
        for (String[] words :
                new String[][] {
                    {"-o", "json", "volume", "create", "demo"},
                    {"volume", "create", "demo", "--size", "two", "--output=json"}
                }) {
            assertEquals(2, run(words));
            JsonNode error = new ObjectMapper().readTree(err).get("error");
            assertEquals("INVALID", error.get("code").asText());
            assertTrue(error.get("message").asText().contains("--size"), err);
        }
    }

    @Test
    void overridesOnlyWithTheLossAccepted() throws Exception {
        run("volume", "create", "demo", "--size", "1GiB", "--mirrors", "2");
        VolumeView made = ((Answer.Volume) catalog.ask(new Query.ShowVolume("demo"))).view();
        ExtentRow row = made.extents().getFirst();
        ServerRow one = serverOf(made, row.mirrors().get(0));
        ServerRow other = serverOf(made, row.mirrors().get(1));
        catalog.submit(
                new AcquireLease(row.volume(), new Holder(other.id(), other.nonce()), false));
        catalog.submit(
                new ChangeMembers(List.of(new RemoveMember(row.id(), 1, 1, row.mirrors().get(1)))));
        List<String> override =
                List.of(
                        ("volume override demo --reason burnt --operator ann --mirror "
                                        + row.mirrors().get(1))
                                .split(" "));

        assertEquals(1, run(override.toArray(String[]::new)), () -> err);
        assertTrue(out.contains("Nothing was changed"), out);
        String lost = "mirror " + row.mirrors().get(0) + " on " + one.id();
        assertTrue(out.contains("Only " + lost), out);

        List<String> accepted = new ArrayList<>(override);
        accepted.add("--accept-loss");
        assertEquals(1, run(accepted.toArray(String[]::new)));
        assertTrue(err.contains("needs no override"), err);

        catalog.submit(new ExpireServer(one.id(), one.nonce()));
        assertEquals(0, run(accepted.toArray(String[]::new)), () -> err);
        assertTrue(out.contains("abandoned: " + lost), out);
        JsonNode kept =
                json("volume", "show", "demo", "-o", "json")
                        .get("extents")
                        .get(0)
                        .get("overrides")
                        .get(0);
        assertEquals("burnt", kept.get("reason").asText());
        assertEquals("ann", kept.get("operator").asText());
        assertTrue(kept.get("waits").asBoolean());
        run("volume", "show", "demo");
        assertTrue(out.contains("overrides by operators"), out);
    }

    private static ServerRow serverOf(VolumeView view, MirrorId mirror) {
        LocationRow at = Objects.requireNonNull(view.locations().get(mirror));
        return Objects.requireNonNull(view.servers().get(at.server()));
    }

    @Test
    void filtersEventsByVolumeOrServer() throws Exception {
        assertEquals(0, run("volume", "create", "db", "--size", "1GiB"));
        catalog.submit(new ExpireServer(new ServerId("server-2"), 2));
        assertEquals(0, run("events", "--server", "server-2", "--json"));
        JsonNode events = new ObjectMapper().readTree(out).get("events");
        assertEquals(List.of("server-joined", "server-gone"), events.findValuesAsText("kind"), out);
        assertEquals("1970-01-01T00:00:01Z", events.get(1).get("at").asText());
        assertEquals(0, run("events", "--volume", "db"));
        assertTrue(out.endsWith("  volume db was created, 1GiB\n"), out);
        assertEquals(0, run("events", "--last", "1"));
        assertTrue(out.endsWith("  server-2 is down\n"), out);
        assertEquals(0, run("explain"));
        assertTrue(out.contains("since  "), out);
    }
}
