package io.ashlar.metadata.raft;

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
final class ProcessProbe {

    /** What a connection attempt met. */
    enum Met {
        OPEN,
        REFUSED,
        NOTHING
    }

    private static final Logger LOG = LoggerFactory.getLogger(ProcessProbe.class);
    private static final int CONNECT_MILLIS = 200;

    /** Of one process; closed also while somebody knocks. */
    private record Port(long nonce, boolean open) {}

    private final Function<HostPort, Met> knock;
    private final Executor executor;
    private final Map<ServerId, Port> ports = new HashMap<>();

    /**
     * @param knock connects, and says what it met
     * @param executor where that may take its time
     */
    ProcessProbe(Function<HostPort, Met> knock, Executor executor) {
        this.knock = knock;
        this.executor = executor;
    }

    /** Tries once whether each process can be connected to at all. */
    void learn(List<ServerRow> living) {
        for (ServerRow row : living) {
            if (port(row).isEmpty()) {
                note(row, false);
                executor.execute(() -> note(row, met(row) == Met.OPEN));
            }
        }
    }

    /** Knocks at those that are suspiciously quiet. */
    void knock(List<ServerRow> quiet, Consumer<ServerRow> ended) {
        for (ServerRow row : quiet) {
            if (port(row).filter(Port::open).isPresent()) {
                note(row, false);
                executor.execute(() -> {
                    if (met(row) == Met.REFUSED) {
                        ended.accept(row);
                    }
                    note(row, true);
                });
            }
        }
    }

    private Met met(ServerRow row) {
        return knock.apply(row.peerAddress());
    }

    private synchronized Optional<Port> port(ServerRow row) {
        return Optional.ofNullable(ports.get(row.id())).filter(d -> d.nonce() == row.nonce());
    }

    private synchronized void note(ServerRow row, boolean open) {
        ports.put(row.id(), new Port(row.nonce(), open));
    }

    /** Opens a connection and closes it; takes 200 ms at most. */
    static Met connect(HostPort address) {
        try (Socket probe = new Socket()) {
            probe.connect(address.resolve(), CONNECT_MILLIS);
            return Met.OPEN;
        } catch (ConnectException e) {
            LOG.trace("{} refuses", address, e);
            return Met.REFUSED;
        } catch (IOException e) {
            LOG.trace("{} is away", address, e);
            return Met.NOTHING;
        }
    }
}
