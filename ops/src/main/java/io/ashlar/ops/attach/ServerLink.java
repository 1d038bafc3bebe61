package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A connection that has completed the NBD handshake and can be handed to the kernel. */
final class ServerLink implements AutoCloseable {

    /** The timeout for connecting and for the greeting, which a live server sends at once. */
    static final Duration GREETING_TIMEOUT = Duration.ofSeconds(2);

    /** The timeout for opening a volume, which may have to wait for a takeover. */
    static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(20);

    /**
     * The time after which a server has dropped a client that it cannot reach, and its requests.
     */
    static final Duration FAILOVER_DELAY = Duration.ofSeconds(5);

    private final HostPort server;
    private final TcpSocket socket;
    private final NbdHandshake.Export export;

    private ServerLink(HostPort server, TcpSocket socket, NbdHandshake.Export export) {
        this.server = server;
        this.socket = socket;
        this.export = export;
    }

    /**
     * Connects to a server and opens a volume.
     *
     * @throws StorageException naming the server and the error
     */
    static ServerLink open(HostPort server, String volume) {
        return open(server, volume, _ -> {});
    }

    /** Like {@link #open(HostPort, String)}, and first sends further options. */
    static ServerLink open(HostPort server, String volume, Consumer<NbdHandshake> options) {
        try {
            TcpSocket socket = TcpSocket.connect(server.resolve(), GREETING_TIMEOUT);
            try {
                NbdHandshake handshake = new NbdHandshake(socket);
                handshake.begin();
                socket.setTimeout(TAKEOVER_TIMEOUT);
                options.accept(handshake);
                NbdHandshake.Export export = handshake.go(volume);
                socket.setTimeout(Duration.ZERO);
                return new ServerLink(server, socket, export);
            } catch (StorageException e) {
                socket.close();
                throw e;
            }
        } catch (StorageException e) {
            throw new StorageException(e.code(), server + ": " + e.getMessage(), e);
        }
    }

    /**
     * Connects to the first of the servers that serves a volume.
     *
     * @throws StorageException {@code UNAVAILABLE}, with each server's error, if none does
     */
    static ServerLink first(List<HostPort> servers, String volume) {
        return first(servers, volume, _ -> {});
    }

    /** Like {@link #first(List, String)}, and first sends further options. */
    static ServerLink first(List<HostPort> servers, String volume, Consumer<NbdHandshake> options) {
        List<String> failures = new ArrayList<>();
        for (HostPort server : servers) {
            try {
                return open(server, volume, options);
            } catch (StorageException e) {
                failures.add(e.getMessage());
            }
        }
        throw new StorageException(
                ErrorCode.UNAVAILABLE,
                "no server serves volume '%s' to this machine: %s"
                        .formatted(volume, String.join("; ", failures)));
    }

    HostPort server() {
        return server;
    }

    NbdHandshake.Export export() {
        return export;
    }

    TcpSocket socket() {
        return socket;
    }

    int descriptor() {
        return socket.descriptor();
    }

    /**
     * Whether the driver has taken the socket. If so, closing it here keeps the connection open.
     */
    boolean taken() {
        return socket.hasSendTimeout();
    }

    @Override
    public void close() {
        socket.close();
    }
}
