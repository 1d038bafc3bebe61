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
 * Finds out at once that a server's process has ended: where it listened, its machine now refuses
 * connections. One that is frozen is still connected to by its kernel, and a machine that is gone
 * answers nothing; of both only silence tells.
 *
 * <p>A refusal counts only where the same process once accepted: a firewall may refuse, too.
 * Thread-safe; knocks on threads of the executor.
 */
public final class ProcessProbe {

    /** What a connection attempt met. */
    public enum Result {
        OPEN,
        REFUSED,
        NO_ANSWER
    }

    private static final Logger LOG = LoggerFactory.getLogger(ProcessProbe.class);
    private static final int CONNECT_MILLIS = 200;

    /** Of one process; closed also while somebody knocks. */
    private record Port(long nonce, boolean open) {}

    private final Function<HostPort, Result> connector;
    private final Executor executor;
    private final Map<ServerId, Port> ports = new HashMap<>();

    /**
     * @param connector connects, and says what it met
     * @param executor where that may take its time
     */
    public ProcessProbe(Function<HostPort, Result> connector, Executor executor) {
        this.connector = connector;
        this.executor = executor;
    }

    /** Tries once whether each process can be connected to at all. */
    public void probeNew(List<ServerRow> living) {
        for (ServerRow row : living) {
            if (port(row).isEmpty()) {
                remember(row, false);
                executor.execute(() -> remember(row, probe(row) == Result.OPEN));
            }
        }
    }

    /** Knocks at those that are suspiciously quiet. */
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

    /** Opens a connection and closes it; takes 200 ms at most. */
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
