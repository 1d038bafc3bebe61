package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.testing.FaultyClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands against a metadata group that cannot answer. */
@Tag("long")
class UnavailableGroupTest {

    /**
     * Never answers or times out, so only the probe of the peers can end a command. It freezes just
     * after the query with which a deletion begins.
     */
    private static MetadataClient hangingClient() {
        FaultyClient client = new FaultyClient();
        client.on(Object.class).hang();
        client.on(Query.ListRewrites.class).answer(_ -> new Answer.Rewrites(List.of(), false, 0));
        return client;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "status",
                "volume list",
                "server list",
                "volume show v",
                "events",
                "top --once",
                "snapshot list",
                "snapshot schedule --label a=b --every 1h --keep 1"
            })
    void queriesFailWithTheReasonBeforeTheClientTimesOut(String command) throws IOException {
        askFrozen(command);
    }

    /**
     * The command is in the frozen peer's socket buffer, and may be applied when the peer resumes.
     */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "volume create v --size 1MiB",
                "volume delete v --yes",
                "server drain s",
                "server remove s",
                "snapshot create v@s"
            })
    void warnsThatACommandMayStillBeApplied(String command) throws IOException {
        String output = askFrozen(command);
        assertTrue(output.contains("check before you repeat it"), output);
    }

    @Test
    void reportsThatAnUndeliveredCommandChangedNothing() throws IOException {
        HostPort closedPort;
        try (ServerSocket closed = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            closedPort = new HostPort("127.0.0.1", closed.getLocalPort());
        }
        String output = ask("volume create v --size 1MiB", closedPort);
        assertTrue(output.strip().endsWith("; nothing was changed"), output);
    }

    private static String askFrozen(String command) throws IOException {
        try (ServerSocket frozen = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            HostPort peer = new HostPort("127.0.0.1", frozen.getLocalPort());
            String output = ask(command, peer);
            assertTrue(output.contains(peer + " (connected, but silent"), output);
            return output;
        }
    }

    /** Runs a command that must fail, and returns its one line of output. */
    private static String ask(String command, HostPort peer) {
        CommandRunner runner = new CommandRunner();
        runner.connector = (_, _) -> hangingClient();
        runner.environment.put(Session.GROUP_VARIABLE, peer.toString());
        assertEquals(1, runner.runWithin(Duration.ofMinutes(1), command.split(" ")));
        assertEquals(1, runner.printed().lines().count(), runner::printed);
        return runner.printed();
    }
}
