package io.ashlar.metadata.raft.leader;

import static io.ashlar.metadata.catalog.Cluster.liveServer;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.model.ServerRow;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a server's process counts as exited before its session times out. */
class ProcessProbeTest {

    private final List<ServerRow> ended = new ArrayList<>();
    private ProcessProbe.Result meeting = ProcessProbe.Result.OPEN;
    private int knocks;
    private final ProcessProbe probe =
            new ProcessProbe(
                    _ -> {
                        knocks++;
                        return meeting;
                    },
                    Runnable::run);

    private void quiet(long nonce) {
        probe.probeNew(List.of(liveServer(1, nonce, "zone")));
        probe.probeQuiet(List.of(liveServer(1, nonce, "zone")), ended::add);
    }

    @Test
    void aProcessThatAcceptedAndNowRefusesHasExited() {
        quiet(1);
        assertEquals(List.of(), ended);
        meeting = ProcessProbe.Result.REFUSED;
        quiet(1);
        assertEquals(List.of(liveServer(1, 1, "zone")), ended);
    }

    @Test
    void aProcessThatDoesNotAnswerMayBeAlive() {
        quiet(1);
        meeting = ProcessProbe.Result.NO_ANSWER;
        quiet(1);
        assertEquals(List.of(), ended);
    }

    @Test
    void aProcessThatNeverAcceptedMayBeBehindAFirewall() {
        meeting = ProcessProbe.Result.REFUSED;
        quiet(1);
        quiet(1);
        assertEquals(List.of(), ended);
        assertEquals(1, knocks, "and is left alone");
    }

    @Test
    void aRestartedProcessIsProbedAgain() {
        quiet(1);
        meeting = ProcessProbe.Result.REFUSED;
        quiet(2);
        assertEquals(List.of(), ended);
    }

    @Test
    void anEndedListenerRefuses() throws IOException {
        HostPort address;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            address = new HostPort("127.0.0.1", socket.getLocalPort());
            assertEquals(ProcessProbe.Result.OPEN, ProcessProbe.connect(address));
        }
        assertEquals(ProcessProbe.Result.REFUSED, ProcessProbe.connect(address));
    }
}
