package io.ashlar.ops.machine.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortProbeTest {

    @Test
    void aPortStaysOpenWhileOtherPeersKeepConnecting() throws IOException {
        List<HostPort> address;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            address = List.of(new HostPort("127.0.0.1", free.getLocalPort()));
        }
        try (PortProbe _ = new PortProbe(address)) {
            for (int connection = 0; connection < 100; connection++) {
                assertEquals(List.of(), PortProbe.blocked(address));
            }
        }
        new PortProbe(address).close();
    }
}
