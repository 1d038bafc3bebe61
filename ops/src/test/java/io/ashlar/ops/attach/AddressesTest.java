package io.ashlar.ops.attach;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.CoordinatorChoice;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests the order in which a client tries the cluster's servers. */
class AddressesTest {

    private static ServerRow server(int number, ServerState state) {
        return new ServerRow(
                new ServerId("server-" + number),
                new UUID(0, number),
                "zone",
                new HostPort("host", 100 + number),
                new HostPort("host", 200 + number),
                state,
                1,
                false,
                Optional.empty(),
                Optional.empty());
    }

    private static HostPort nbd(int number) {
        return new HostPort("host", 200 + number);
    }

    private static final List<ServerRow> SERVERS =
            List.of(
                    server(1, ServerState.ALIVE),
                    server(2, ServerState.EXPIRED),
                    server(3, ServerState.ALIVE));

    private static List<HostPort> addresses(Optional<ServerId> holder, List<ServerRow> servers) {
        return Addresses.of(
                new CoordinatorChoice(new VolumeId(2), holder, Set.of()), servers, _ -> false);
    }

    @Test
    void listsTheServerOnTheClientsMachineFirst() {
        CoordinatorChoice choice =
                new CoordinatorChoice(new VolumeId(2), Optional.empty(), Set.of());
        for (int number : List.of(1, 3)) {
            ClientMachine node = ClientMachine.named("Server-" + number + ".example.org");
            assertEquals(nbd(number), Addresses.of(choice, SERVERS, node::runs).getFirst());
        }
    }

    @Test
    void anOwnerPrefersItsOwnMachineToTheLeaseHolder() {
        CoordinatorChoice choice =
                new CoordinatorChoice(
                        new VolumeId(2), Optional.of(new ServerId("server-1")), Set.of());
        Function<String, HostPort> firstFor =
                name ->
                        Addresses.localFirst(choice, SERVERS, ClientMachine.named(name)::runs)
                                .getFirst();
        assertEquals(nbd(3), firstFor.apply("server-3"));
        assertEquals(nbd(1), firstFor.apply("server-2"), "its own server is down");
        assertEquals(nbd(1), firstFor.apply("elsewhere"));
        assertEquals(nbd(1), firstFor.apply("host"), "all servers are on its machine");
    }

    @Test
    void recognizesAServerByTheHostThatItAdvertises() {
        assertTrue(ClientMachine.named("host").runs(advertising("host.example.org")));
        assertFalse(ClientMachine.named("host").runs(advertising("host2")));
        assertFalse(ClientMachine.named("host.a.org").runs(advertising("host.b.org")));
        assertFalse(ClientMachine.named("").runs(advertising("host")));
        assertTrue(ClientMachine.local().runs(advertising("127.0.0.1")));
        ClientMachine machine = new ClientMachine("", Set.of(InetAddress.ofLiteral("192.0.2.1")));
        assertTrue(machine.runs(advertising("192.0.2.1")));
        assertFalse(machine.runs(advertising("192.0.2.2")));
    }

    private static ServerRow advertising(String host) {
        HostPort address = new HostPort(host, 1);
        return new ServerRow(
                new ServerId("s"),
                new UUID(0, 0),
                "zone",
                address,
                address,
                ServerState.ALIVE,
                1,
                false,
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void listsLiveServersWithTheCoordinatorFirst() {
        assertEquals(
                List.of(nbd(3), nbd(1)), addresses(Optional.of(new ServerId("server-3")), SERVERS));
        assertEquals(
                List.of(nbd(1), nbd(3)), addresses(Optional.of(new ServerId("server-1")), SERVERS));
    }

    @Test
    void ignoresADeadCoordinator() {
        assertEquals(List.of(nbd(1), nbd(3)), addresses(Optional.empty(), SERVERS));
        assertEquals(
                List.of(nbd(1), nbd(3)), addresses(Optional.of(new ServerId("server-2")), SERVERS));
    }

    @Test
    void failsWithoutALiveServer() {
        List<ServerRow> dead = List.of(server(2, ServerState.EXPIRED));
        assertFails(ErrorCode.UNAVAILABLE, () -> addresses(Optional.empty(), dead));
    }
}
