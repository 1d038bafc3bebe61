package io.ashlar.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.UnresolvedAddressException;
import org.junit.jupiter.api.Test;

class ListenFailureTest {

    private static final HostPort ADDRESS = new HostPort("db", 1);

    @Test
    void namesTheRemedyForEachSystemError() throws IOException {
        try (ServerSocket taken = new ServerSocket(0);
                ServerSocket second = new ServerSocket()) {
            assertEquals(
                    "cannot listen on db:1 (Address already in use): stop the process that listens there, or"
                            + " configure another address",
                    ListenFailure.text(ADDRESS, failure(second, taken.getLocalPort(), "0.0.0.0")));
        }
        try (ServerSocket socket = new ServerSocket()) {
            assertEquals(
                    "cannot listen on db:1 (Cannot assign requested address): configure an address"
                            + " of this machine; 'ip address' lists them",
                    ListenFailure.text(ADDRESS, failure(socket, 0, "192.0.2.1")));
        }
    }

    private static IOException failure(ServerSocket socket, int port, String host) {
        try {
            socket.bind(new HostPort(host, port).resolve());
            throw new AssertionError(host + " can be had");
        } catch (IOException e) {
            return e;
        }
    }

    @Test
    void understandsNetty() {
        assertEquals(
                "cannot listen on db:1 (Permission denied): configure a port above 1023; lower ports"
                        + " need root",
                ListenFailure.text(
                        InetSocketAddress.createUnresolved("db", 1),
                        new IOException("bind(..) failed with error(-13): Permission denied")));
        assertEquals(
                "cannot listen on db:1 (Unresolved address): configure a name that this machine"
                        + " knows, or an address",
                ListenFailure.text(ADDRESS, new UnresolvedAddressException()));
    }
}
