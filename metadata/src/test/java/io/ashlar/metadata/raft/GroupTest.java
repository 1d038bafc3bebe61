package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.assertRefused;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.NewsRow;
import io.ashlar.metadata.model.VolumeView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests commands and queries against one shared group. Each test uses its own volumes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupTest {

    private TestGroup group;
    private RaftMetadataClient client;

    @BeforeAll
    void start(@TempDir Path directory) {
        // These tests send no heartbeats.
        group = TestGroup.withLongSessions(directory).startAll();
        client = group.client();
        TestGroup.registerServers(client, 3);
    }

    @AfterAll
    void stop() {
        client.close();
        group.close();
    }

    @Test
    void createsShowsAndDeletesAVolume() {
        VolumeView made = view(client.submit(createVolume("shown", GIB, 3)));
        assertEquals(made, view(client.ask(new Query.ShowVolume("shown"))));
        assertEquals(made, view(client.submit(createVolume("shown", GIB, 3))), "a repetition");
        assertInstanceOf(
                Answer.Done.class, client.submit(new Command.DeleteVolume("shown", false)));
        assertEquals(ErrorCode.NOT_FOUND, refusal(client.ask(new Query.ShowVolume("shown"))));
    }

    @Test
    void recordsClusterEventsOnceAllPeersSupportThem() {
        // Events are recorded only after the leader has learnt all peers' feature levels.
        TestGroup.await(() -> {
            client.submit(new Command.DrainServer(server(3), true));
            client.submit(new Command.DrainServer(server(3), false));
            return !((Answer.News) client.ask(new Query.ReadNews(-1, 1))).rows().isEmpty();
        });
        long before = System.currentTimeMillis();
        client.submit(createVolume("told", GIB, 1));
        long after = System.currentTimeMillis();
        Answer.News news = (Answer.News) client.ask(new Query.ReadNews(-1000, 1000));
        NewsRow told =
                news.rows().stream()
                        .filter(row -> row.volume().equals("told"))
                        .findFirst()
                        .orElseThrow();
        assertEquals(NewsKind.VOLUME_CREATED, told.kind());
        assertTrue(before <= told.atMillis() && told.atMillis() <= after, told::toString);
    }

    @Test
    void refusesWithTheCatalogsReason() {
        Answer answer = client.submit(createVolume("big", GIB, 4));
        assertRefused(ErrorCode.UNPLACEABLE, "'big' needs 4 servers", answer);
    }

    @Test
    void grantsALeaseToOneHolder() {
        VolumeId id = view(client.submit(createVolume("leased", GIB, 3))).volume().id();
        Command first = acquireLease(id, 1);
        Answer.LeaseGranted grant = (Answer.LeaseGranted) client.submit(first);
        assertEquals(1, grant.epoch());
        assertEquals(grant, client.submit(first), "a retry gets the same grant");

        Command second = acquireLease(id, 2);
        assertEquals(ErrorCode.HELD, refusal(client.submit(second)));
        client.submit(releaseLease(id, 1, 1));
        assertEquals(2, ((Answer.LeaseGranted) client.submit(second)).epoch());
    }

    @Test
    void volumesMadeAtOnceTakeAtMostOneEntryOfTheLogEach() throws Exception {
        removeAServer(8);
        long before = applied();
        List<Future<Answer>> answers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 24; i++) {
                Command command = createVolume("many-" + i, GIB, 2);
                answers.add(threads.submit(() -> client.submit(command)));
            }
        }
        Set<VolumeId> ids = new HashSet<>();
        for (Future<Answer> answer : answers) {
            ids.add(view(answer.get()).volume().id());
        }
        assertEquals(24, ids.size());
        long entries = applied() - before;
        assertTrue(entries >= 1 && entries < 36, entries + " entries");
    }

    /** The removal is refused until all peers have reported their feature levels. */
    private void removeAServer(int n) {
        TestGroup.registerServer(client, n);
        Command expire = new Command.ExpireServer(server(n), 1);
        TestGroup.await(() -> client.submit(expire) instanceof Answer.Done);
        Command remove = new Command.RemoveServer(server(n), false);
        TestGroup.await(() -> client.submit(remove) instanceof Answer.Done);
        assertEquals(ErrorCode.NOT_FOUND, refusal(client.submit(remove)));
    }

    private long applied() {
        return ((Answer.Status) client.ask(new Query.ShowStatus(true))).appliedIndex();
    }

    @Test
    void oneOfManyConcurrentRequestsForALeaseIsGranted() throws Exception {
        VolumeId id = view(client.submit(createVolume("raced", GIB, 3))).volume().id();
        List<Future<Answer>> answers = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 12; i++) {
                Command acquire = acquireLease(id, 1 + i % 3);
                answers.add(threads.submit(() -> client.submit(acquire)));
            }
        }
        Set<VolumeView> grants = new HashSet<>();
        for (Future<Answer> answer : answers) {
            if (answer.get() instanceof Answer.LeaseGranted grant) {
                assertEquals(1, grant.epoch());
                grants.add(grant.view());
            } else {
                assertEquals(ErrorCode.HELD, refusal(answer.get()));
            }
        }
        assertEquals(1, grants.size());
    }

    @Test
    void removesAServerOnceAllPeersSupportIt() {
        removeAServer(9);
    }

    @Test
    void findsTheLeaderFromTheAddressOfAnyPeer() {
        for (HostPort address : group.addresses()) {
            HostPort other = new HostPort("localhost", address.port());
            try (RaftMetadataClient one =
                    new RaftMetadataClient(List.of(other), RaftMetadataClient.DEFAULT_LIMIT)) {
                assertInstanceOf(Answer.Servers.class, one.ask(new Query.ListServers()));
            }
        }
    }

    @Test
    void tellsAClientItsFeatureLevel() {
        assertEquals(
                Answer.Versions.of(ClusterVersion.LATEST), client.ask(new Query.ShowVersions()));
    }

    @Test
    void reportsItsPeersAndItsLeader() {
        Answer.Status status = (Answer.Status) client.ask(new Query.ShowStatus());
        assertEquals(3, status.peers().size());
        assertTrue(status.peers().getFirst().startsWith("m1@127.0.0.1:"), status.toString());
        assertEquals(group.leader(), status.leader());
        assertEquals(3, status.serversAlive());
    }
}
