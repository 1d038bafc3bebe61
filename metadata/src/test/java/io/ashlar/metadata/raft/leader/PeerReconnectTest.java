package io.ashlar.metadata.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests when the connection to another peer is reopened. */
class PeerReconnectTest {

    private static final HostPort FIRST = new HostPort("127.0.0.1", 1);
    private static final HostPort SECOND = new HostPort("127.0.0.1", 2);

    private final Set<HostPort> listening = new HashSet<>(Set.of(FIRST, SECOND));
    private final List<HostPort> reconnected = new ArrayList<>();
    private boolean led;
    private final PeerReconnect peerReconnect =
            new PeerReconnect(
                    () -> List.of(FIRST, SECOND), () -> led, listening::contains, reconnected::add);

    @Test
    void reconnectsOnceWhenAPeerIsBack() {
        listening.remove(FIRST);
        peerReconnect.poll();
        peerReconnect.poll();
        assertEquals(List.of(), reconnected);

        listening.add(FIRST);
        peerReconnect.poll();
        peerReconnect.poll();
        assertEquals(List.of(FIRST), reconnected);
    }

    @Test
    void doesNotReconnectToAPeerThatStayedReachable() {
        peerReconnect.poll();
        assertEquals(List.of(), reconnected);
    }

    @Test
    void leavesTheConnectionsOfALedGroupToItsLeader() {
        listening.remove(SECOND);
        peerReconnect.poll();
        led = true;
        peerReconnect.poll();
        listening.add(SECOND);
        led = false;
        peerReconnect.poll();
        assertEquals(List.of(), reconnected);
    }

    @Test
    void detectsWhetherAPeerListens() throws IOException {
        HostPort address;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = new HostPort("127.0.0.1", socket.getLocalPort());
            assertTrue(ProcessProbe.listens(address));
        }
        assertFalse(ProcessProbe.listens(address));
    }
}
