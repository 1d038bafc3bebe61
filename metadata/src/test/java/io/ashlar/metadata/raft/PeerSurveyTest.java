package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.raft.protocol.Group;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.protocol.RaftPeer;
import org.junit.jupiter.api.Test;

/** Tests how the peers' answers are interpreted. */
class PeerSurveyTest {

    private static final HostPort LEADER = new HostPort("127.0.0.1", 1);
    private static final HostPort SECOND = new HostPort("127.0.0.1", 2);
    private static final HostPort THIRD = new HostPort("127.0.0.1", 3);
    private static final List<HostPort> ALL = List.of(LEADER, SECOND, THIRD);

    /** The leader steps down while the queries to the frozen peers are pending. */
    @Test
    void aLeaderWhoseFollowersAreSilentIsAskedAgain() throws InterruptedException {
        CountDownLatch heard = new CountDownLatch(1);
        AtomicInteger asked = new AtomicInteger();
        PeerSurvey survey =
                new PeerSurvey(
                        ALL,
                        peer -> {
                            if (peer.equals(LEADER)) {
                                heard.countDown();
                                return member(LEADER, asked.incrementAndGet() == 1);
                            }
                            awaitLeader(heard);
                            return new GroupInfo.Unavailable(PeerState.Role.SILENT, "frozen");
                        });
        survey.over().join();
        assertEquals(2, asked.get());
        assertTrue(MetadataGroup.obstacle(survey.peers()).isPresent(), survey.peers()::toString);
    }

    @Test
    void aLeaderWithAMajorityIsAskedOnce() {
        AtomicInteger asked = new AtomicInteger();
        PeerSurvey survey =
                new PeerSurvey(
                        ALL,
                        peer -> {
                            asked.incrementAndGet();
                            return peer.equals(THIRD)
                                    ? new GroupInfo.Unavailable(PeerState.Role.SILENT, "frozen")
                                    : member(peer, peer.equals(LEADER));
                        });
        survey.over().join();
        assertEquals(3, asked.get());
        assertTrue(MetadataGroup.obstacle(survey.peers()).isEmpty(), survey.peers()::toString);
    }

    private static void awaitLeader(CountDownLatch heard) {
        try {
            heard.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static GroupInfo member(HostPort address, boolean leads) {
        List<RaftPeer> peers = List.copyOf(Group.of(ALL).getPeers());
        return new GroupInfo.Member(
                Group.peerId(address), leads, peers, new GroupInfo.LogIndexes(7, 7), Set.of());
    }
}
