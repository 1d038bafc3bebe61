package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.raft.protocol.Group;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the diagnosis of a peer that does not join, by its state and the time elapsed. */
class JoinDiagnosisTest {

    private static final HostPort FIRST = new HostPort("h", 1);
    private static final HostPort SECOND = new HostPort("h", 2);
    private static final PeerAddress SELF = new PeerAddress("m4", new HostPort("h", 4));

    private final JoinDiagnosis newcomer = new JoinDiagnosis(SELF, List.of("m1@h:1", "h:2"));

    private static GroupInfo.Member member(HostPort self, boolean leads, HostPort... peers) {
        return new GroupInfo.Member(
                Group.peerId(self),
                leads,
                List.copyOf(Group.of(List.of(peers)).getPeers()),
                new GroupInfo.LogIndexes(7, 7),
                Set.of());
    }

    private boolean isIn(GroupInfo peerInfo, long seconds) {
        return newcomer.hasJoined(
                member(FIRST, true, FIRST, SECOND), peerInfo, TimeUnit.SECONDS.toNanos(seconds));
    }

    private String fault(GroupInfo peerInfo, long seconds) {
        return String.valueOf(
                assertThrows(StorageException.class, () -> isIn(peerInfo, seconds)).getMessage());
    }

    @Test
    void countsOnceTheLeaderSaysSo() {
        GroupInfo.Member leader = member(FIRST, true, FIRST, SECOND, SELF.address());
        assertFalse(newcomer.hasJoined(leader, new GroupInfo.Empty(false), 0), "its disk was lost");
        assertFalse(newcomer.hasJoined(leader, member(SELF.address(), false, FIRST, SECOND), 0));
        assertTrue(
                newcomer.hasJoined(
                        leader, member(SELF.address(), false, FIRST, SELF.address()), 0));
    }

    @Test
    void hasTimeToAskTheGroupAndMoreToCopyItsTables() {
        assertFalse(isIn(new GroupInfo.Empty(false), 0));
        assertFalse(isIn(new GroupInfo.Empty(false), 9));
        assertFalse(isIn(new GroupInfo.Empty(true), 11));
        assertFalse(isIn(new GroupInfo.Empty(true), 200));
        assertTrue(fault(new GroupInfo.Empty(true), 400).contains("brought up to date"));
    }

    @Test
    void advisesARestartWithThePeersOfTheGroup() {
        assertFalse(isIn(new GroupInfo.Empty(false), 0));
        assertEquals(
                "m4@h:4 has an empty disk and has not contacted any peer of this group:"
                        + " start it again with"
                        + " 'ashlar metadata --id m4 --peers m4@h:4,m1@h:1 --dir EMPTY_DIR'",
                fault(new GroupInfo.Empty(false), 11));
    }

    @Test
    void cannotComeBackWithAnOldLog() {
        GroupInfo old = member(SELF.address(), false, FIRST, SECOND, SELF.address());
        assertFalse(isIn(old, 0), "it may be about to be taken in");
        assertTrue(fault(old, 11).contains("old log"));
    }
}
