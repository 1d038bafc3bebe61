package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A connection that has completed the NBD handshake and can be handed to the kernel. */
record ServerLink(
        HostPort server,
        NbdConnector.Connection<NativeSocket> connection,
        NbdHandshake.Export export)
        implements AutoCloseable {

    /** The timeout for connecting and for the greeting, which a live server sends at once. */
    static final Duration GREETING_TIMEOUT = Duration.ofSeconds(2);

    /** The timeout for opening a volume, which may have to wait for a takeover. */
    static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(20);

    /**
     * The time after which a server has dropped a client that it cannot reach, and its requests.
     */
    static final Duration FAILOVER_DELAY = Duration.ofSeconds(5);

    /**
     * Connects to a server and opens a volume.
     *
     * @param options sends further options first
     * @throws StorageException naming the server and the error
     */
    static ServerLink open(
            NbdConnector connector,
            HostPort server,
            String volume,
            Consumer<NbdHandshake> options) {
        try {
            NbdConnector.Connection<NativeSocket> connection = connector.connectNative(server);
            try {
                NbdHandshake handshake = new NbdHandshake(connection.wire());
                options.accept(handshake);
                NbdHandshake.Export export = handshake.go(volume);
                connection.socket().setTimeout(Duration.ZERO);
                return new ServerLink(server, connection, export);
            } catch (StorageException e) {
                connection.close();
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
    static ServerLink first(NbdConnector connector, List<HostPort> servers, String volume) {
        return first(connector, servers, volume, _ -> {});
    }

    /** Like {@link #first(NbdConnector, List, String)}, and first sends further options. */
    static ServerLink first(
            NbdConnector connector,
            List<HostPort> servers,
            String volume,
            Consumer<NbdHandshake> options) {
        List<String> failures = new ArrayList<>();
        for (HostPort server : servers) {
            try {
                return open(connector, server, volume, options);
            } catch (StorageException e) {
                failures.add(e.getMessage());
            }
        }
        throw notServed(volume, failures);
    }

    /** Returns the error after all servers have failed. */
    static StorageException notServed(String volume, List<String> failures) {
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "no server serves volume '%s' to this machine: %s"
                        .formatted(volume, String.join("; ", failures)));
    }

    /**
     * Returns a socket for the kernel's driver: the link's own, or that of a {@link Tunnel} if it
     * is encrypted. Close it instead of the link. That ends the connection, unless the driver has
     * taken the socket.
     */
    NativeSocket forDriver() {
        if (!connection.encrypted()) {
            return connection.socket();
        }
        try {
            List<NativeSocket> pair = NativeSocket.pair();
            MemoryReclaim.lockPages();
            var _ = Tunnel.start(pair.getFirst(), connection);
            return pair.getLast();
        } catch (StorageException e) {
            close();
            throw e;
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
