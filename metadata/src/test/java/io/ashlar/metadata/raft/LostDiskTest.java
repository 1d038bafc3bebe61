package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peers that lost their disks rejoin with empty directories, and the group loses no data. */
@Tag("long")
class LostDiskTest {

    private TestGroup group;
    private RaftMetadataClient client;

    @BeforeEach
    void start(@TempDir Path directory) {
        // Frequent snapshots and no kept entries, so a returning peer receives a snapshot.
        group = TestGroup.withLongSessions(directory, c -> c.withLog(10, 0));
        client = group.startAll().client();
        TestGroup.registerServers(client, 3);
        make("first");
    }

    @AfterEach
    void stop() {
        client.close();
        group.close();
    }

    private void make(String name) {
        view(client.submit(createVolume(name, GIB, 3)));
    }

    private static List<String> names(RaftMetadataClient from) {
        return TestGroup.volumeNames(from).stream().sorted().toList();
    }

    private List<String> peers() {
        return ((Answer.Status) client.ask(new Query.ShowStatus())).peers();
    }

    private void assertNobodyServes() {
        try (RaftMetadataClient hasty = group.client(Duration.ofSeconds(5))) {
            assertFails(ErrorCode.UNAVAILABLE, () -> names(hasty));
        }
    }

    private static String third(String one, String other) {
        return Stream.of("m1", "m2", "m3")
                .filter(id -> !id.equals(one) && !id.equals(other))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aPeerComesBackEmptyAndThenAnotherIsLost() {
        String leader = group.leader();
        String lost = group.follower();
        group.stop(lost);
        group.erase(lost);
        for (int i = 0; i < 15; i++) {
            make("more-" + i);
        }
        group.start(lost);
        group.awaitMember(lost);

        group.stop(leader);
        assertEquals(16, names(client).size());
        make("after");
    }

    @Test
    void anEmptyPeerDoesNotElectOneThatMissedSomething() {
        String leader = group.leader();
        String behind = group.follower();
        String lost = third(leader, behind);
        group.stop(behind);
        make("missed");
        group.stopAll();

        group.erase(lost);
        group.start(lost);
        group.start(behind);
        assertNobodyServes();

        group.start(leader);
        assertEquals(List.of("first", "missed"), names(client));
        group.awaitMember(lost);
    }

    @Test
    void aPeerAtAnotherAddressTakesThePlaceOfALostOne() {
        String lost = group.follower();
        HostPort address = group.config(lost).self().address();
        group.stop(lost);
        group.startInsteadOf(lost, "m4");
        group.awaitMember("m4");
        assertEquals(4, peers().size());

        new Membership(group.addresses(), Optional.empty()).remove(address, false);
        assertEquals(3, peers().size());
        assertTrue(peers().stream().noneMatch(peer -> peer.contains(address.toString())));

        // The new peer is now needed, and a client that was not configured with it finds it.
        group.stop(group.leader());
        assertEquals(List.of("first"), names(client));
        make("after");
    }

    @Test
    void whenAllButOneAreLostTheLastGoesOnAlone() {
        group.stopAll();
        for (String lost : List.of("m2", "m3")) {
            group.erase(lost);
            group.start(lost);
        }
        // Two of three peers are empty. They must not form a new group.
        assertNobodyServes();

        try (SurvivingPeer last = SurvivingPeer.open(group.config("m1").directory())) {
            assertEquals("m1", last.id());
            assertTrue(last.lastIndex() > 3, "ends at " + last.lastIndex());
            last.goOnAlone();
        }
        group.start("m1");
        assertEquals(List.of("first"), names(client));
        group.awaitMember("m2");
        group.awaitMember("m3");
        assertEquals(3, peers().size());

        group.stop("m1");
        assertEquals(List.of("first"), names(client));
        make("after");
    }
}
