package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Planned changes of a group of real peers. */
@Tag("long")
class MembershipTest {

    private Path directory;
    private TestGroup group;
    private Membership membership;

    @BeforeEach
    void start(@TempDir Path folder) {
        directory = folder;
        group = new TestGroup(folder, config -> config).startAll();
        membership = new Membership(group.addresses(), Optional.empty());
        List.of("m1", "m2", "m3").forEach(group::awaitMember);
        try (RaftMetadataClient client = group.client()) {
            TestGroup.await(() -> client.ask(new Query.ShowStatus(true)) instanceof Answer.Status);
        }
    }

    @AfterEach
    void stop() {
        group.close();
    }

    private HostPort address(String id) {
        return group.config(id).self().address();
    }

    @Test
    void transfersLeadershipToTheNamedPeer() {
        String first = group.leader();
        String next = group.follower();
        long start = System.nanoTime();
        Membership.Lead lead = membership.transfer(next);
        Duration call = Duration.ofNanos(System.nanoTime() - start);
        assertEquals(address(next), lead.peer());
        assertTrue(lead.pause().isPositive(), lead::toString);
        assertTrue(lead.pause().compareTo(call) <= 0, lead::toString);
        assertEquals(Optional.empty(), lead.strength().risk());
        assertEquals(next, group.leader());

        assertEquals(Duration.ZERO, membership.transfer(address(next).toString()).pause());
        String unknown = assertFails(ErrorCode.NOT_FOUND, () -> membership.transfer("m9"));
        assertTrue(unknown.contains("'m9'") && unknown.contains("m1@"), unknown);

        group.stop(first);
        String gone = assertFails(ErrorCode.UNAVAILABLE, () -> membership.transfer(first));
        assertTrue(gone.contains(address(first).toString()), gone);
    }

    @Test
    void aPeerIsNotRemovedIfTheOthersWouldLackAMajority() {
        String lost = group.follower();
        group.stop(lost);
        String leader = group.leader();
        String needed = group.follower();
        String why =
                assertFails(ErrorCode.CONFLICT, () -> membership.remove(address(needed), false));
        assertTrue(why.contains(address(lost).toString()), why);
        assertEquals(leader, group.leader());

        Strength left = membership.remove(address(lost), false);
        assertEquals(new Strength(2, List.of()), left);
        assertTrue(left.risk().orElseThrow().contains("add a third"), left::toString);
        try (RaftMetadataClient client = group.client()) {
            Answer.Status status = (Answer.Status) client.ask(new Query.ShowStatus(true));
            assertEquals(2, status.peers().size());
        }
    }

    @Test
    void aPeerThatWasStartedWellIsAwaited() {
        group.startInsteadOf("nobody", "m4");
        PeerAddress fourth = new PeerAddress("m4", group.peer("m4").address());
        Strength now = membership.add(fourth);
        assertEquals(new Strength(4, List.of()), now);
        group.awaitMember("m4");
        assertEquals(now, membership.add(fourth), "again");
    }

    @Test
    void explainsWhyAPeerCannotJoin() {
        PeerAddress fourth =
                new PeerAddress("m4", new HostPort("127.0.0.1", TestGroup.freePorts(1).getFirst()));
        String absent = assertFails(ErrorCode.UNAVAILABLE, () -> membership.add(fourth));
        assertTrue(
                absent.contains(
                        "ashlar metadata --id m4 --peers %s,m1@%s"
                                .formatted(fourth, address("m1"))),
                absent);

        PeerAddress twin = new PeerAddress("m1", fourth.address());
        String taken = assertFails(ErrorCode.INVALID, () -> membership.add(twin));
        assertTrue(taken.contains("an id other than"), taken);

        // It was started as the only peer, so it has formed its own group.
        PeerConfig alone = PeerConfig.of("m4", fourth.toString(), directory.resolve("alone"));
        try (MetadataPeer peer = MetadataPeer.start(alone, (why, cause) -> fail(why, cause))) {
            TestGroup.await(peer::leads);
            String foreign = assertFails(ErrorCode.UNAVAILABLE, () -> membership.add(fourth));
            assertTrue(foreign.contains("another group"), foreign);
        }
    }
}
