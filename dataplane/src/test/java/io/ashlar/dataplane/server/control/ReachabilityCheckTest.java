package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.Proxies;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReachabilityCheckTest {

    private static final long SECOND = 1_000_000_000L;

    private final Map<ServerId, LinkHandler<ToPeer, FromPeer>> calls = new TreeMap<>();
    private int ended;
    private final ReachabilityCheck check =
            new ReachabilityCheck(
                    server(1),
                    (row, handler) -> {
                        calls.put(row.id(), handler);
                        return () -> ended++;
                    });

    private static ServerId server(int n) {
        return new ServerId("server-" + n);
    }

    private static ServerRow row(int n, long nonce, ServerState state) {
        return new ServerRow(
                server(n),
                new UUID(1, n),
                "zone",
                new HostPort("10.0.0." + n, 10808),
                new HostPort("10.0.0." + n, 10809),
                state,
                nonce,
                false,
                Optional.empty(),
                Optional.empty());
    }

    private static List<ServerRow> living(long nonceOfTwo) {
        return List.of(
                row(1, 1, ServerState.ALIVE),
                row(2, nonceOfTwo, ServerState.ALIVE),
                row(3, 1, ServerState.EXPIRED));
    }

    private LinkHandler<ToPeer, FromPeer> call() {
        return calls.values().iterator().next();
    }

    @Test
    void tellsOfALivingServerThatHasNotLetItInForAWhile() {
        for (int second = 0; second < 5; second++) {
            check.poll(living(1), second * SECOND);
            assertEquals(List.of(server(2)), List.copyOf(calls.keySet()));
            assertEquals(List.of(), check.unreached(second * SECOND));
            call().failed("Connection refused");
        }
        assertEquals(
                List.of(
                        new ServerReport.Unreached(
                                server(2), 1, Duration.ofSeconds(5), "Connection refused")),
                check.unreached(5 * SECOND));
        assertEquals(5, ended);
    }

    @Test
    void isSatisfiedByAHello() {
        check.poll(living(1), 0);
        call().failed("Connection refused");
        check.poll(living(1), SECOND);
        call().up(Proxies.unused(NoLink.class));
        assertEquals(List.of(), check.unreached(60 * SECOND));
        assertEquals(2, ended);

        calls.clear();
        check.poll(living(1), 2 * SECOND);
        assertEquals(Map.of(), calls);
        check.poll(living(1), 12 * SECOND);
        assertEquals(1, calls.size());
    }

    @Test
    void startsOverWithEachProcess() {
        check.poll(living(1), 0);
        call().failed("Connection refused");
        check.poll(living(2), 6 * SECOND);
        assertEquals(List.of(), check.unreached(7 * SECOND));
    }

    @Test
    void hearsNothingOfAnAttemptThatIsOver() {
        check.poll(living(1), 0);
        LinkHandler<ToPeer, FromPeer> first = call();
        check.poll(living(2), SECOND);
        first.failed("Connection refused");
        assertEquals(List.of(), check.unreached(60 * SECOND));
        check.close();
        assertEquals(2, ended);
    }

    private interface NoLink extends PeerLink<ToPeer> {}
}
