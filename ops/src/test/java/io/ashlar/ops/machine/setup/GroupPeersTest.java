package io.ashlar.ops.machine.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class GroupPeersTest {

    private static Machine member(String name, String agent) {
        return new Machine(
                name,
                Machine.Role.MEMBER,
                name.repeat(64),
                Optional.of(HostPort.parse(agent)),
                Optional.empty(),
                List.of());
    }

    @Test
    void anAdoptedPeerBelongsToTheMachineAtItsAddress() {
        List<Machine> members = List.of(member("a", "192.0.2.1:9"), member("b", "192.0.2.2:9"));
        GroupPeers group = new GroupPeers(List.of("m1@192.0.2.1:1", "a@192.0.2.2:1"));
        assertEquals(List.of(HostPort.parse("192.0.2.1:1")), group.on("a", members));
        assertEquals(List.of(HostPort.parse("192.0.2.2:1")), group.on("b", members));
    }

    @Test
    void theIdDecidesIfMachinesShareAnAddress() {
        List<Machine> members = List.of(member("a", "192.0.2.1:2"), member("b", "192.0.2.1:4"));
        GroupPeers group = new GroupPeers(List.of("a@192.0.2.1:1", "b@192.0.2.1:3"));
        assertEquals(List.of(HostPort.parse("192.0.2.1:3")), group.on("b", members));
    }

    @Test
    void aMachineIsNotReplacedWhileItsPeerListens() throws IOException {
        List<Machine> members = List.of(member("a", "127.0.0.1:2"));
        try (ServerSocket peer = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
            GroupPeers group = new GroupPeers(List.of("a@127.0.0.1:" + peer.getLocalPort()));
            assertEquals(
                    ErrorCode.IN_USE,
                    assertThrows(
                                    StorageException.class,
                                    () -> group.requireStopped("a", members, List.of()))
                            .code());
            group.requireStopped("a", members, group.addresses());
            group.requireStopped("b", members, List.of());
        }
    }
}
