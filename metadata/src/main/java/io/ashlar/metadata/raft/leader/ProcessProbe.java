package io.ashlar.metadata.raft.leader;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.ServerRow;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a storage server's process has exited, without waiting for its session to expire. It
 * connects to the server's port, which refuses connections once the process is gone. A frozen
 * process still accepts connections and a dead machine does not answer at all, so those two cases
 * are left to the session timeout.
 *
 * <p>A refused connection counts only if the same process has accepted a probe before, because a
 * firewall may also refuse connections. Thread-safe; probes run on the executor.
 */
public final class ProcessProbe {

    /** The result of a connection attempt. */
    public enum Result {
        OPEN,
        REFUSED,
        NO_ANSWER
    }

    private static final Logger LOG = LoggerFactory.getLogger(ProcessProbe.class);
    private static final int CONNECT_MILLIS = 200;

    /**
     * The probe state of one server process. {@code open} says whether its port accepted this
     * peer's first probe. It is also false while a probe is in flight.
     */
    private record Port(long nonce, boolean open) {}

    private final Function<HostPort, Result> connector;
    private final Executor executor;
    private final Map<ServerId, Port> ports = new HashMap<>();

    /**
     * Creates a probe.
     *
     * @param connector the function that attempts one connection
     * @param executor the executor for the attempts, which may block
     */
    public ProcessProbe(Function<HostPort, Result> connector, Executor executor) {
        this.connector = connector;
        this.executor = executor;
    }

    /** Probes each new process once, to learn whether its port is reachable from here. */
    public void probeNew(List<ServerRow> living) {
        for (ServerRow row : living) {
            if (port(row).isEmpty()) {
                remember(row, false);
                executor.execute(() -> remember(row, probe(row) == Result.OPEN));
            }
        }
    }

    /** Probes servers whose heartbeats are late, and reports those that have exited. */
    public void probeQuiet(List<ServerRow> quiet, Consumer<ServerRow> ended) {
        for (ServerRow row : quiet) {
            if (port(row).filter(Port::open).isPresent()) {
                remember(row, false);
                executor.execute(() -> {
                    if (probe(row) == Result.REFUSED) {
                        ended.accept(row);
                    }
                    remember(row, true);
                });
            }
        }
    }

    private Result probe(ServerRow row) {
        return connector.apply(row.peerAddress());
    }

    private synchronized Optional<Port> port(ServerRow row) {
        return Optional.ofNullable(ports.get(row.id())).filter(d -> d.nonce() == row.nonce());
    }

    private synchronized void remember(ServerRow row, boolean open) {
        ports.put(row.id(), new Port(row.nonce(), open));
    }

    /** Whether a process accepts connections at this address. */
    public static boolean listens(HostPort address) {
        return connect(address) == Result.OPEN;
    }

    /** Opens and closes a connection, within 200 ms. */
    public static Result connect(HostPort address) {
        try (Socket socket = new Socket()) {
            socket.connect(address.resolve(), CONNECT_MILLIS);
            return Result.OPEN;
        } catch (ConnectException e) {
            LOG.trace("{} refuses", address, e);
            return Result.REFUSED;
        } catch (IOException e) {
            LOG.trace("{} is unreachable", address, e);
            return Result.NO_ANSWER;
        }
    }
}
