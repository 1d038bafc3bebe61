package io.ashlar.ops.snapshot.cli;

import static io.ashlar.ops.testing.MemoryCluster.device;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.health.Overview;
import io.ashlar.ops.json.Json;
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
import tools.jackson.databind.JsonNode;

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
        client.on(Query.ReadVolume.class).before(query -> coordinate(query.volume()));
        client.on(Query.ReadSnapshot.class).before(query -> coordinate(query.volume()));
        catalog.register(1, "server-1", "zone", device(1, "/disk", 1L << 40));
        for (String volume : List.of("data", "log")) {
            succeeds("volume create " + volume + " --size 2GiB --mirrors 1");
        }
    }

    private void heartbeat() {
        if (heard) {
            catalog.heartbeat(1, MemoryCluster.CURRENT);
        }
        heard = true; // the server's heartbeat reaches the new leader before the retry
    }

    /** Runs the simulated coordinators before each query. */
    private void coordinate(VolumeId volume) {
        if (catalog.ask(new Query.ReadVolume(volume)) instanceof Answer.Volume shown
                && !dead.contains(shown.view().volume().name())) {
            VolumeView view = serve(volume);
            for (SnapshotRow row : view.snapshots()) {
                if (row.group().isPresent()) {
                    takeTogether(row.group().get().first());
                } else if (!row.taken()) {
                    catalog.finishSnapshot(row);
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
            rows.forEach(catalog::finishSnapshot);
        } else if (hurried) {
            SnapshotRow first = rows.getFirst();
            catalog.submit(
                    new Command.GiveUpSnapshot(first.volume(), first.id(), "held for 500 ms"));
            aborts++;
            afterAbort.run();
        }
    }

    private List<String> names(String line) throws Exception {
        List<String> names = new ArrayList<>();
        for (JsonNode s : json(line).get("snapshots")) {
            names.add(s.get("volume").asString() + "@" + s.get("name").asString());
        }
        return names;
    }

    @Test
    void createsListsAndDeletesThem() throws Exception {
        assertEquals(List.of("data@a", "log@a"), names("snapshot create data@a log@a -o json"));
        succeeds("snapshot create data@b");
        assertTrue(
                out.matches(
                        "SNAPSHOT +SIZE +AGE +STATE +GROUP +CONSISTENCY\ndata@b +2GiB +\\d+s +taken +- +crash\n"),
                out);

        assertEquals(List.of("data@a", "data@b", "log@a"), names("snapshot list -o json"));
        assertEquals(List.of("data@a", "data@b"), names("snapshot list data -o json"));
        assertEquals(List.of("data@a", "data@b"), names("volume show data -o json"));
        succeeds("volume show data", "\nsnapshots\nSNAPSHOT");

        succeeds("snapshot delete data@a --yes");
        assertEquals("deleted data@a\n", out);
        assertEquals(List.of("data@b"), names("snapshot list data -o json"));
    }

    @Test
    void theMirrorsOfKeptSnapshotsCanBeExplainedAndOverridden() throws Exception {
        succeeds("snapshot create data@a");
        VolumeView view = catalog.volume("data");
        String mirror = Long.toString(view.extents().getFirst().mirrors().getFirst().value());
        succeeds("volume delete data --force --keep-snapshots");

        fails(
                "is already the only one in sync",
                "volume override data --mirror " + mirror + " --reason lost --accept-loss");
        succeeds("explain data");
        ashlar(1, "volume show data");
        assertEquals(List.of("data@a"), names("volume show data --deleted -o json"));
    }

    @Test
    void aKeptSnapshotCanBeCloned() {
        succeeds("snapshot create data@a");
        succeeds("volume delete data --force --keep-snapshots");

        succeeds("snapshot clone data@a trial");

        succeeds("volume show trial", "\nclone of\ndata@a");
    }

    @Test
    void theOverviewExplainsKeptSnapshotsThatAreAtRisk() {
        succeeds("snapshot create data@a");
        succeeds("volume delete data --force --keep-snapshots");
        catalog.expire(1);

        Overview overview = Overview.ask(catalog, List::of);

        assertTrue(overview.troubles().toString().contains("data"), overview.troubles()::toString);
    }

    @Test
    void aCloneNamesItsOrigin() throws Exception {
        succeeds("snapshot create data@a");
        succeeds("snapshot clone data@a trial");
        succeeds("volume show trial", "\nclone of\ndata@a");
        succeeds("volume show data -o json");
        assertTrue(Json.MAPPER.readTree(out).get("origin").isNull(), out);
    }

    @Test
    void listsTheDeletedSnapshotsThatClonesKeep() throws Exception {
        succeeds("snapshot create data@a log@a");
        succeeds("snapshot clone data@a one");
        succeeds("snapshot clone data@a two");
        succeeds("snapshot clone log@a other");
        succeeds("snapshot create two@b");
        succeeds("snapshot clone two@b three");
        succeeds("snapshot delete data@a --yes");
        succeeds("volume delete two --force --snapshots --purge");

        succeeds("snapshot list --deleted");
        assertEquals(
                """
                DELETED SNAPSHOT SIZE VOLUME USED BY
                data@a 2GiB exists one, two@b (deleted)
                two@b 2GiB deleted three
                """,
                out.replaceAll(" +", " "));
        assertEquals(List.of("two@b"), names("snapshot list two --deleted -o json"));
    }

    @Test
    void flattenSucceedsOnlyOnceTheCloneHasNoParent() throws Exception {
        succeeds("snapshot create data@a");
        succeeds("snapshot clone data@a trial");
        succeeds("snapshot create trial@early");
        succeeds("volume flatten trial --no-wait -o json");
        assertFalse(Json.MAPPER.readTree(out).get("flattened").asBoolean(true), out);
        assertNotEquals(0, run("volume flatten trial --timeout 0"));
        assertTrue(err.contains("continues in the background"), err);

        VolumeRow trial = catalog.volume("trial").volume();

        UnreadableRange range = new UnreadableRange(trial.id(), 0, 1 << 20, true);
        catalog.heartbeat(
                1, MemoryCluster.CURRENT.withLoad(ServerLoad.NONE.withUnreadable(List.of(range))));
        heard = false; // no later heartbeat replaces this one
        assertNotEquals(0, run("volume flatten trial --timeout 0"));
        assertTrue(err.contains("the flatten of volume 'trial' cannot finish"), err);

        catalog.submit(new Command.OriginCopied(trial.id(), trial.lease().epoch()));
        succeeds("volume flatten trial");
        assertEquals(
                """
                volume 'trial' does not depend on a parent snapshot
                its earlier snapshots keep the parent until they are deleted: early
                """,
                out);
        assertNotEquals(0, run("volume flatten missing"));
    }

    @Test
    void rollsBackAnIncompleteSnapshot() throws Exception {
        dead.add("log");
        fails("'data@a' was not taken", "snapshot create data@a log@a --timeout 0");
        assertTrue(err.contains("waits for volume 'log'"), err);
        assertTrue(err.contains("none is kept"), err);
        assertEquals(List.of(), names("snapshot list -o json"));
    }

    @Test
    void saysWhyACoordinatorHasAbortedEveryAttempt() throws Exception {
        dead.add("log");
        hurried = true;
        ashlar(1, "snapshot create data@a log@b");
        assertEquals(
                "ashlar: snapshot data@a was not taken: held for 500 ms; still waiting for 'log'"
                        + " on server 'server-1'; none is kept\n",
                err);
        assertEquals(3, aborts);
        assertEquals(List.of(), names("snapshot list -o json"));
    }

    @Test
    void requestsAGroupAgainThatACoordinatorHasAborted() throws Exception {
        dead.add("log");
        hurried = true;
        afterAbort = dead::clear;
        succeeds("snapshot create data@a log@b");
        assertEquals(1, aborts);
        assertEquals(2, names("snapshot list -o json").size());
    }

    @Test
    void saysWhichWereTakenAtOneInstant() throws Exception {
        JsonNode made = json("snapshot create data@a log@b -o json").get("snapshots");
        long group = made.get(0).get("id").asLong();
        assertEquals(group, made.get(0).get("group").asLong());
        assertEquals(group, made.get(1).get("group").asLong());
        run("snapshot create log@c -o json");
        made = Json.MAPPER.readTree(out).get("snapshots");
        assertEquals(0, made.get(0).get("group").asLong());
        fails("'data' is named twice", "snapshot create data@c data@d");
    }

    @Test
    void waitsUntilANewLeaderKnowsItsServers() {
        catalog.heartbeat(
                1, MemoryCluster.CURRENT); // a heartbeat from another process does not count
        heard = false;
        succeeds("snapshot create data@a");
    }

    @Test
    void schedulesAndUnschedules() throws Exception {
        succeeds("snapshot schedule data,log --every 90min --keep 24 --at 02:30");
        String line = out.lines().toList().getLast();
        assertTrue(line.matches("data,log +90min +02:30 +24 +20[-0-9T:]+Z +well"), out);
        run("snapshot schedule data --every 1d --keep 7");
        JsonNode schedules = json("snapshot schedules -o json").get("schedules");
        assertEquals(2, schedules.size());
        assertEquals(5400, schedules.get(0).get("every").asLong());

        fails("no schedule covers exactly the volumes log", "snapshot unschedule log");
        succeeds("snapshot unschedule log,data");
        assertEquals("unscheduled log,data\n", out);
        ashlar(1, "snapshot unschedule data --every 1h");
        succeeds("snapshot unschedule data --every 24h");
    }

    @Test
    void refusesInvalidSchedules() {
        ashlar(2, "snapshot schedule data --every 1h");
        fails(2, "'0' is not a period", "snapshot schedule data --every 0 --keep 1");
        fails(2, "at least 1s", "snapshot schedule data --every 0h --keep 1");
        fails("keep at least 1", "snapshot schedule data --every 1h --keep 0");
        fails(2, "not a time of day", "snapshot schedule data --every 1h --keep 1 --at 25:00");
    }

    @Test
    void refusesInvalidAndDuplicateNames() {
        for (String wrong : List.of("data", "@a", "data@")) {
            fails(2, "VOLUME@NAME", "snapshot create " + wrong);
        }
        ashlar(2, "snapshot create");
        ashlar(1, "snapshot create data@a@b");
        ashlar(1, "snapshot delete data@a");
        assertEquals("ashlar: no snapshot 'data@a'\n", err);
        succeeds("snapshot create data@a");
        fails("'data@a' exists", "snapshot create log@b data@a");
    }

    @Test
    void deletesAVolumeWithSnapshotsOnlyOnRequest() {
        run("snapshot create data@a");
        ashlar(1, "volume delete data --force");
        assertTrue(err.contains("1 snapshot") && err.contains("--snapshots"), err);
        succeeds("volume delete data --force --snapshots");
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
