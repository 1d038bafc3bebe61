package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.register;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.HistorySamples;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a group whose peers stop and restart. */
@Tag("long")
class FailoverTest {

    /** Returns the numbers that a pattern captures in the names of a peer's files. */
    private static List<Long> numbers(PeerConfig config, String directory, String pattern) {
        Path raft = config.directory().resolve("raft").resolve(Group.ID.getUuid().toString());
        Pattern number = Pattern.compile(pattern);
        try (Stream<Path> files = Files.list(raft.resolve(directory))) {
            return files.map(file -> number.matcher(file.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(m -> Long.parseLong(m.group(1)))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long newestSnapshot(PeerConfig config) {
        List<Long> indexes = numbers(config, "checkpoints", "\\d+_(\\d+)");
        return indexes.isEmpty() ? -1 : indexes.getLast();
    }

    private static long firstOfLog(PeerConfig config) {
        return numbers(config, "current", "log_(?:inprogress_)?(\\d+).*").getFirst();
    }

    @Test
    void theLoadHistorySurvivesItsLeaderAndARestartOfAll(@TempDir Path directory) {
        try (TestGroup group = TestGroup.withLongSessions(directory);
                RaftMetadataClient client = group.startAll().client()) {
            HistoryRow row =
                    HistorySamples.ROW.at(
                            HistoryPeriod.DAY.start(System.currentTimeMillis() - 3_600_000));
            // A new group refuses it until the cluster is formed.
            TestGroup.await(
                    () -> client.submit(new Command.RecordLoad(row)) instanceof Answer.Done);
            Query query =
                    new Query.ShowHistory(HistoryPeriod.DAY, Optional.empty(), Optional.empty());
            List<Answer.History.Point> expected =
                    List.of(new Answer.History.Point(row.startMillis(), 300, HistorySamples.LOAD));

            group.stop(group.leader());
            assertEquals(expected, client.ask(query, Answer.History.class).points());
            group.stopAll();
            group.startAll();
            assertEquals(expected, client.ask(query, Answer.History.class).points());
        }
    }

    @Test
    void survivesItsLeaderAndARestartOfAllFromSnapshotAndLog(@TempDir Path directory) {
        try (TestGroup group = TestGroup.withLongSessions(directory, c -> c.withLog(10, 5));
                RaftMetadataClient client = group.startAll().client()) {
            TestGroup.registerServers(client, 3);
            make(client, 10, 20);
            VolumeView before = view(client.ask(new Query.ShowVolume("v19")));

            String leader = group.leader();
            group.stop(leader);
            assertEquals(before, view(client.ask(new Query.ShowVolume("v19"))));
            view(client.submit(createVolume("v40", GIB, 3)));
            group.start(leader);

            for (String id : List.of("m1", "m2", "m3")) {
                TestGroup.await(() -> newestSnapshot(group.config(id)) > 0);
            }
            group.stopAll();
            group.startAll();
            assertEquals(before, view(client.ask(new Query.ShowVolume("v19"))));
            assertEquals(11, TestGroup.volumeNames(client).size());
            view(client.submit(createVolume("v41", GIB, 3)));
        }
    }

    @Test
    void aPeerThatWasAwayTooLongReceivesASnapshot(@TempDir Path directory) {
        try (TestGroup group = TestGroup.withLongSessions(directory, c -> c.withLog(10, 0));
                RaftMetadataClient client = group.startAll().client()) {
            TestGroup.registerServers(client, 3);
            String away = group.follower();
            group.stop(away);
            long last = newestSnapshot(group.config(away));
            make(client, 0, 15);
            // The log is purged in whole segments, and a new term starts a segment.
            String leader = group.leader();
            group.stop(leader);
            group.start(leader);
            make(client, 15, 30);
            TestGroup.await(() -> firstOfLog(group.config(group.leader())) > last + 1);

            group.start(away);
            TestGroup.await(() -> newestSnapshot(group.config(away)) > last + 15);
            // The returned peer is now needed for a majority, so it must have every entry.
            String other =
                    Stream.of("m1", "m2", "m3")
                            .filter(id -> !id.equals(away))
                            .findFirst()
                            .orElseThrow();
            group.stop(other);
            assertEquals(30, TestGroup.volumeNames(client).size());
            view(client.submit(createVolume("after", GIB, 3)));
        }
    }

    private static void make(RaftMetadataClient client, int from, int to) {
        for (int i = from; i < to; i++) {
            view(client.submit(createVolume("v" + i, GIB, 3)));
        }
    }

    @Test
    void sessionsEndReturnAndOutliveALeader(@TempDir Path directory) throws Exception {
        try (TestGroup group =
                        new TestGroup(directory, c -> c.withSessionTerm(Duration.ofSeconds(2)));
                RaftMetadataClient client = group.startAll().client()) {
            TestGroup.registerServers(client, 3);
            try (HeartbeatLoop heart = new HeartbeatLoop(client, 1);
                    HeartbeatLoop _ = new HeartbeatLoop(client, 2)) {
                TestGroup.await(() -> state(client, 3) == ServerState.EXPIRED);
                assertEquals(ServerState.ALIVE, state(client, 1));

                group.stop(group.leader());
                assertEquals(ServerState.ALIVE, state(client, 1));
                int beats = heart.beats();
                TestGroup.await(() -> heart.beats() > beats + 20);
                assertEquals(ServerState.ALIVE, state(client, 1), "a full term under each leader");
            }
            TestGroup.await(() -> state(client, 1) == ServerState.EXPIRED);
            try (HeartbeatLoop _ = new HeartbeatLoop(client, 1)) {
                TestGroup.await(() -> state(client, 1) == ServerState.ALIVE);
            }
        }
    }

    private static ServerState state(RaftMetadataClient client, int n) {
        Answer.Servers servers = (Answer.Servers) client.ask(new Query.ListServers());
        return servers.servers().stream()
                .filter(s -> s.id().equals(server(n)))
                .map(ServerRow::state)
                .findFirst()
                .orElseThrow();
    }

    /** An earlier call with a long deadline outlasts the short ones, and finally succeeds. */
    @Test
    void withoutAMajorityACallEndsAtItsLimit(@TempDir Path directory) {
        try (TestGroup group = TestGroup.withLongSessions(directory);
                RaftMetadataClient client = group.client(Duration.ofSeconds(2));
                RaftMetadataClient waiting = group.client(Duration.ofMinutes(2))) {
            group.start("m1");
            CompletableFuture<Answer> earlier =
                    CompletableFuture.supplyAsync(
                            () -> waiting.ask(new Query.ListVolumes()), Thread::startVirtualThread);
            for (Runnable call :
                    List.<Runnable>of(
                            () -> client.ask(new Query.ListVolumes()),
                            () -> client.submit(register(1, 1)))) {
                assertFails(ErrorCode.UNAVAILABLE, call::run);
                assertFalse(earlier.isDone());
            }
            group.start("m2");
            group.start("m3");
            assertInstanceOf(Answer.Volumes.class, earlier.join());
        }
    }
}
