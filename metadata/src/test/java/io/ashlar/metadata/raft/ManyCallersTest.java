package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.raft.protocol.Group;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ManyCallersTest {
    private static final int CALLERS = 32;
    private static final int VOLUMES = 640;

    @Test
    void shareEntriesAndTheirEventsCountTowardsASnapshot(@TempDir Path directory)
            throws IOException {
        try (TestGroup group =
                        TestGroup.withLongSessions(
                                directory, c -> c.withLog(VOLUMES / 2, VOLUMES));
                RaftMetadataClient client = group.startAll().client(Duration.ofMinutes(1));
                ExecutorService callers = Executors.newFixedThreadPool(CALLERS)) {
            TestGroup.registerServer(client, 1);
            // Refused until all peers have reported their feature levels.
            Command limited =
                    createVolume(
                            "limited",
                            512,
                            new VolumePolicy(1, 1, new VolumeLimits(500, 0, Duration.ZERO)));
            TestGroup.await(() -> client.submit(limited) instanceof Answer.Volume);
            TestGroup.await(() ->
                    client.ask(new Query.Heartbeat(Cluster.server(1), 1, Cluster.ABLE))
                                    instanceof Answer.Heard heard
                            && heard.notice().isPresent());

            List<CompletableFuture<Answer>> answers =
                    IntStream.range(0, VOLUMES)
                            .mapToObj(i -> Cluster.createVolume("v" + i, 512, 1))
                            .map(create ->
                                    CompletableFuture.supplyAsync(
                                            () -> madeAndShown(client, create), callers))
                            .toList();

            for (int i = 0; i < VOLUMES; i++) {
                if (i % CALLERS == 0) { // however slow the machine is, the session lasts
                    client.ask(new Query.Heartbeat(Cluster.server(1), 1, Cluster.ABLE));
                }
                assertEquals("v" + i, Cluster.view(answers.get(i).join()).volume().name());
            }
            Answer.Status status = (Answer.Status) client.ask(new Query.ShowStatus());
            assertEquals(VOLUMES + 1, status.volumes());
            assertTrue(status.appliedIndex() < VOLUMES / 2, status.toString());
            RaftServer.Division follower =
                    group.peer(group.follower()).server().getDivision(Group.ID);
            TestGroup.await(() -> follower.getStateMachine().getLatestSnapshot() != null);
        }
    }

    private static Answer madeAndShown(MetadataClient client, Command.CreateVolume create) {
        Answer made = client.submit(create);
        assertEquals(made, client.ask(new Query.ShowVolume(create.name())));
        return made;
    }
}
