package io.ashlar.ops.cli;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.UnreadableRange;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.explain.Overview;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the snapshot commands against an in-memory metadata group with simulated coordinators. */
@Tag("long")
class SnapshotCliTest extends CommandRunner {

    private final MemoryCluster catalog = new MemoryCluster(() -> 9);
    private final FaultyClient client = new FaultyClient(catalog);
    private final Set<String> dead = new HashSet<>();
    private boolean heard = true;
    private boolean hurried;
    private int aborts;
    private Runnable afterAbort = () -> {};

    @BeforeEach
    void twoVolumes() {
        connectTo(client);
        client.on(Command.class).before(_ -> heartbeat());
        client.on(Query.ReadVolume.class).before(this::coordinate);
        catalog.register(1, "server-1", "zone", device(1, "/disk", 1L << 40));
        for (String volume : List.of("data", "log")) {
            assertEquals(
                    0, run("volume", "create", volume, "--size", "2GiB", "--mirrors", "1"), err);
        }
    }

    private void heartbeat() {
        if (heard) {
            catalog.heartbeat(1, MemoryCluster.CURRENT);
        }
        heard = true; // the server's heartbeat reaches the new leader before the retry
    }

    /** Runs the simulated coordinators before each query. */
    private void coordinate(Query.ReadVolume query) {
        if (catalog.ask(query) instanceof Answer.Volume shown
                && !dead.contains(shown.view().volume().name())) {
            VolumeView view = serve(query.volume());
            for (SnapshotRow row : view.snapshots()) {
                if (row.group().isPresent()) {
                    takeTogether(row.group().get().first());
                } else if (!row.taken()) {
                    catalog.complete(row);
                }
            }
        }
    }

    private VolumeView serve(VolumeId id) {
        catalog.submit(new Command.AcquireLease(id, catalog.process(1), false));
        return ((Answer.Volume) catalog.ask(new Query.ReadVolume(id))).view();
    }

    /** Takes a group's snapshots if all their volumes have a coordinator. */
    private void takeTogether(SnapshotId group) {
        Query query = new Query.AwaitSnapshots(group, SnapshotGroup.Stage.CUT);
        List<SnapshotRow> rows = ((Answer.Snapshots) catalog.ask(query)).snapshots();
        Map<SnapshotRow, VolumeView> views = new LinkedHashMap<>();
        rows.forEach(row -> views.put(row, serve(row.volume())));
        for (var stage : List.of(SnapshotGroup.Stage.READY, SnapshotGroup.Stage.HOLDING)) {
            views.forEach((row, view) -> {
                if (!dead.contains(view.volume().name())) {
                    long epoch = view.volume().lease().epoch();
                    catalog.submit(
                            new Command.AdvanceSnapshot(row.volume(), row.id(), epoch, stage));
                }
            });
        }
        if (views.values().stream().noneMatch(view -> dead.contains(view.volume().name()))) {
            rows.forEach(catalog::complete);
        } else if (hurried) {
            SnapshotRow first = rows.getFirst();
            catalog.submit(
                    new Command.GiveUpSnapshot(first.volume(), first.id(), "held for 500 ms"));
            aborts++;
            afterAbort.run();
        }
    }

    private List<String> names(String... args) throws Exception {
        assertEquals(0, run(args), () -> err);
        List<String> names = new ArrayList<>();
        for (JsonNode s : new ObjectMapper().readTree(out).get("snapshots")) {
            names.add(s.get("volume").asText() + "@" + s.get("name").asText());
        }
        return names;
    }

    @Test
    void createsListsAndDeletesThem() throws Exception {
        assertEquals(
                List.of("data@a", "log@a"),
                names("snapshot", "create", "data@a", "log@a", "-o", "json"));
        assertEquals(0, run("snapshot", "create", "data@b"), () -> err);
        assertTrue(
                out.matches("SNAPSHOT +SIZE +AGE +STATE +GROUP\ndata@b +2GiB +\\d+s +taken +-\n"),
                out);

        assertEquals(List.of("data@a", "data@b", "log@a"), names("snapshot", "list", "-o", "json"));
        assertEquals(List.of("data@a", "data@b"), names("snapshot", "list", "data", "-o", "json"));
        assertEquals(List.of("data@a", "data@b"), names("volume", "show", "data", "-o", "json"));
        assertEquals(0, run("volume", "show", "data"), () -> err);
        assertTrue(out.contains("\nsnapshots\nSNAPSHOT"), out);

        assertEquals(0, run("snapshot", "delete", "data@a", "--yes"), () -> err);
        assertEquals("deleted data@a\n", out);
        assertEquals(List.of("data@b"), names("snapshot", "list", "data", "-o", "json"));
    }

    @Test
    void theMirrorsOfKeptSnapshotsCanBeExplainedAndOverridden() throws Exception {
        assertEquals(0, run("snapshot", "create", "data@a"), () -> err);
        VolumeView view = ((Answer.Volume) catalog.ask(new Query.ShowVolume("data"))).view();
        String mirror = Long.toString(view.extents().getFirst().mirrors().getFirst().value());
        assertEquals(0, run("volume", "delete", "data", "--force", "--keep-snapshots"), () -> err);

        assertEquals(
                1,
                run(
                        "volume",
                        "override",
                        "data",
                        "--mirror",
                        mirror,
                        "--reason",
                        "lost",
                        "--accept-loss"));
        assertTrue(err.contains("is already the only one in sync"), err);
        assertEquals(0, run("explain", "data"), () -> err);
        assertEquals(1, run("volume", "show", "data"));
        assertEquals(List.of("data@a"), names("volume", "show", "data", "--deleted", "-o", "json"));
    }

    @Test
    void theOverviewExplainsKeptSnapshotsThatAreAtRisk() {
        assertEquals(0, run("snapshot", "create", "data@a"), () -> err);
        assertEquals(0, run("volume", "delete", "data", "--force", "--keep-snapshots"), () -> err);
        catalog.submit(new Command.ExpireServer(catalog.process(1).server(), 1));

        Overview overview = Overview.ask(catalog, List::of);

        assertTrue(overview.troubles().toString().contains("data"), overview.troubles()::toString);
        assertTrue(overview.volumes().volumes().stream().noneMatch(VolumeRow::deleted));
    }

    @Test
    void aCloneNamesItsOrigin() throws Exception {
        assertEquals(0, run("snapshot", "create", "data@a"), () -> err);
        assertEquals(0, run("snapshot", "clone", "data@a", "trial"), () -> err);
        assertEquals(0, run("volume", "show", "trial"), () -> err);
        assertTrue(out.contains("\nclone of\ndata@a"), out);
        assertEquals(0, run("volume", "show", "data", "-o", "json"), () -> err);
        assertTrue(new ObjectMapper().readTree(out).get("origin").isNull(), out);
    }

    @Test
    void listsTheDeletedSnapshotsThatClonesKeep() throws Exception {
        assertEquals(0, run("snapshot", "create", "data@a", "log@a"), () -> err);
        assertEquals(0, run("snapshot", "clone", "data@a", "one"), () -> err);
        assertEquals(0, run("snapshot", "clone", "data@a", "two"), () -> err);
        assertEquals(0, run("snapshot", "clone", "log@a", "other"), () -> err);
        assertEquals(0, run("snapshot", "create", "two@b"), () -> err);
        assertEquals(0, run("snapshot", "clone", "two@b", "three"), () -> err);
        assertEquals(0, run("snapshot", "delete", "data@a", "--yes"), () -> err);
        assertEquals(0, run("volume", "delete", "two", "--force", "--snapshots"), () -> err);

        assertEquals(0, run("snapshot", "list", "--deleted"), () -> err);
        assertEquals(
                """
                DELETED SNAPSHOT SIZE VOLUME USED BY
                data@a 2GiB exists one, two@b (deleted)
                two@b 2GiB deleted three
                """,
                out.replaceAll(" +", " "));
        assertEquals(List.of("two@b"), names("snapshot", "list", "two", "--deleted", "-o", "json"));
    }

    @Test
    void flattenSucceedsOnlyOnceTheCloneHasNoParent() throws Exception {
        assertEquals(0, run("snapshot", "create", "data@a"), () -> err);
        assertEquals(0, run("snapshot", "clone", "data@a", "trial"), () -> err);
        assertEquals(0, run("snapshot", "create", "trial@early"), () -> err);
        assertEquals(0, run("volume", "flatten", "trial", "--no-wait", "-o", "json"), () -> err);
        assertFalse(new ObjectMapper().readTree(out).get("flattened").asBoolean(true), out);
        assertNotEquals(0, run("volume", "flatten", "trial", "--timeout", "0"));
        assertTrue(err.contains("continues in the background"), err);

        VolumeRow trial =
                ((Answer.Volume) catalog.ask(new Query.ShowVolume("trial"))).view().volume();

        UnreadableRange range = new UnreadableRange(trial.id(), 0, 1 << 20, true);
        catalog.heartbeat(
                1, MemoryCluster.CURRENT.withLoad(ServerLoad.NONE.withUnreadable(List.of(range))));
        heard = false; // no later heartbeat replaces this one
        assertNotEquals(0, run("volume", "flatten", "trial", "--timeout", "0"));
        assertTrue(err.contains("the flatten of volume 'trial' cannot finish"), err);

        catalog.submit(new Command.OriginCopied(trial.id(), trial.lease().epoch()));
        assertEquals(0, run("volume", "flatten", "trial"), () -> err);
        assertEquals(
                """
                volume 'trial' does not depend on a parent snapshot
                its earlier snapshots keep the parent until they are deleted: early
                """,
                out);
        assertNotEquals(0, run("volume", "flatten", "missing"));
    }

    @Test
    void rollsBackAnIncompleteSnapshot() throws Exception {
        dead.add("log");
        assertEquals(1, run("snapshot", "create", "data@a", "log@a", "--timeout", "0"));
        assertTrue(err.contains("'data@a' was not taken"), err);
        assertTrue(err.contains("waits for volume 'log'"), err);
        assertTrue(err.contains("none is kept"), err);
        assertEquals(List.of(), names("snapshot", "list", "-o", "json"));
    }

    @Test
    void saysWhyACoordinatorHasAbortedEveryAttempt() throws Exception {
        dead.add("log");
        hurried = true;
        assertEquals(1, run("snapshot", "create", "data@a", "log@b"));
        assertEquals(
                "ashlar: snapshot data@a was not taken: held for 500 ms; still waiting for 'log'"
                        + " on server 'server-1'; none is kept\n",
                err);
        assertEquals(3, aborts);
        assertEquals(List.of(), names("snapshot", "list", "-o", "json"));
    }

    @Test
    void requestsAGroupAgainThatACoordinatorHasAborted() throws Exception {
        dead.add("log");
        hurried = true;
        afterAbort = dead::clear;
        assertEquals(0, run("snapshot", "create", "data@a", "log@b"), () -> err);
        assertEquals(1, aborts);
        assertEquals(2, names("snapshot", "list", "-o", "json").size());
    }

    @Test
    void saysWhichWereTakenAtOneInstant() throws Exception {
        assertEquals(0, run("snapshot", "create", "data@a", "log@b", "-o", "json"), () -> err);
        JsonNode made = new ObjectMapper().readTree(out).get("snapshots");
        long group = made.get(0).get("id").asLong();
        assertEquals(group, made.get(0).get("group").asLong());
        assertEquals(group, made.get(1).get("group").asLong());
        run("snapshot", "create", "log@c", "-o", "json");
        made = new ObjectMapper().readTree(out).get("snapshots");
        assertEquals(0, made.get(0).get("group").asLong());
        assertEquals(1, run("snapshot", "create", "data@c", "data@d"));
        assertTrue(err.contains("'data' is named twice"), err);
    }

    @Test
    void waitsUntilANewLeaderKnowsItsServers() {
        catalog.heartbeat(
                1, MemoryCluster.CURRENT); // a heartbeat from another process does not count
        heard = false;
        assertEquals(0, run("snapshot", "create", "data@a"), () -> err);
    }

    @Test
    void schedulesAndUnschedules() throws Exception {
        assertEquals(
                0,
                run(
                        "snapshot",
                        "schedule",
                        "data,log",
                        "--every",
                        "90min",
                        "--keep",
                        "24",
                        "--at",
                        "02:30"),
                () -> err);
        String line = out.lines().toList().getLast();
        assertTrue(line.matches("data,log +90min +02:30 +24 +20[-0-9T:]+Z +well"), out);
        run("snapshot", "schedule", "data", "--every", "1d", "--keep", "7");
        assertEquals(0, run("snapshot", "schedules", "-o", "json"), () -> err);
        JsonNode schedules = new ObjectMapper().readTree(out).get("schedules");
        assertEquals(2, schedules.size());
        assertEquals(5400, schedules.get(0).get("every").asLong());

        assertEquals(1, run("snapshot", "unschedule", "log"));
        assertTrue(err.contains("no schedule covers exactly the volumes log"), err);
        assertEquals(0, run("snapshot", "unschedule", "log,data"), () -> err);
        assertEquals("unscheduled log,data\n", out);
        assertEquals(1, run("snapshot", "unschedule", "data", "--every", "1h"));
        assertEquals(0, run("snapshot", "unschedule", "data", "--every", "24h"), () -> err);
    }

    @Test
    void refusesInvalidSchedules() {
        assertEquals(2, run("snapshot", "schedule", "data", "--every", "1h"));
        assertEquals(2, run("snapshot", "schedule", "data", "--every", "0", "--keep", "1"));
        assertTrue(err.contains("'0' is not a period"), err);
        assertEquals(2, run("snapshot", "schedule", "data", "--every", "0h", "--keep", "1"));
        assertTrue(err.contains("at least 1s"), err);
        assertEquals(1, run("snapshot", "schedule", "data", "--every", "1h", "--keep", "0"));
        assertTrue(err.contains("keep at least 1"), err);
        String[] late = {
            "snapshot", "schedule", "data", "--every", "1h", "--keep", "1", "--at", "25:00"
        };
        assertEquals(2, run(late));
        assertTrue(err.contains("not a time of day"), err);
    }

    @Test
    void refusesInvalidAndDuplicateNames() {
        for (String wrong : List.of("data", "@a", "data@")) {
            assertEquals(2, run("snapshot", "create", wrong), wrong);
            assertTrue(err.contains("VOLUME@NAME"), err);
        }
        assertEquals(2, run("snapshot", "create"));
        assertEquals(1, run("snapshot", "create", "data@a@b"));
        assertEquals(1, run("snapshot", "delete", "data@a"));
        assertEquals("ashlar: no snapshot 'data@a'\n", err);
        assertEquals(0, run("snapshot", "create", "data@a"));
        assertEquals(1, run("snapshot", "create", "log@b", "data@a"));
        assertTrue(err.contains("'data@a' exists"), err);
    }

    @Test
    void deletesAVolumeWithSnapshotsOnlyOnRequest() {
        run("snapshot", "create", "data@a");
        assertEquals(1, run("volume", "delete", "data", "--force"));
        assertTrue(err.contains("1 snapshot") && err.contains("--snapshots"), err);
        assertEquals(0, run("volume", "delete", "data", "--force", "--snapshots"), () -> err);
    }

    @Test
    void promptsOnATerminal() {
        List<String> asked = new ArrayList<>();
        assertTrue(new Confirmation(Optional.empty()).confirm("Delete?"));
        for (String answer : List.of("y", " Yes ")) {
            assertTrue(answering(answer, asked).confirm("Delete?"), answer);
        }
        for (String answer : List.of("", "n", "yesterday")) {
            assertFalse(answering(answer, asked).confirm("Delete?"), answer);
        }
        assertEquals("Delete? [y/N] ", asked.getFirst());
    }

    private static Confirmation answering(String answer, List<String> asked) {
        return new Confirmation(
                Optional.of(text -> {
                    asked.add(text);
                    return answer;
                }));
    }
}
