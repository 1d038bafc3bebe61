package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.net.TlsProvider;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Opens all NBD connections of a process, with the process's own certificate. Thread-safe.
 *
 * <p>A server needs a certificate of the cluster's authority. Its name is not checked: every such
 * certificate has access to all data, and clients reach servers at translated addresses and at
 * pods' addresses, which no certificate lists.
 *
 * @param tls asked for each connection, because the files are renewed, and may not exist yet when a
 *     CSI plugin starts
 */
public record NbdConnector(Supplier<Optional<TlsFiles>> tls) {

    /** Connects without TLS. */
    public static final NbdConnector PLAIN = of(Optional.empty());

    /**
     * A connection that is ready for NBD options, and has {@link ServerLink#TAKEOVER_TIMEOUT}.
     *
     * @param wire the socket itself, or TLS over it; closing it closes both
     */
    record Connection<S extends Transport>(S socket, Transport wire) implements AutoCloseable {

        boolean encrypted() {
            return wire instanceof TlsTransport;
        }

        @Override
        public void close() {
            wire.close();
        }
    }

    /** Returns a connector that uses only TLS if the process has a certificate. */
    public static NbdConnector of(Optional<TlsFiles> tls) {
        return new NbdConnector(() -> tls);
    }

    /**
     * Opens an export at the first server that serves it, and closes it again.
     *
     * @throws StorageException {@code UNAVAILABLE}, with each server's error, if none does
     */
    public ServedExport probe(List<HostPort> servers, String export) {
        try (ServerLink link = ServerLink.first(this, servers, export)) {
            return new ServedExport(link.server(), export, link.export().volume());
        }
    }

    /** Sends an option to this machine's relay, which is no part of the cluster. */
    static List<String> askRelay(Path socket, int option, byte[] data) {
        try (NativeSocket relay = NativeSocket.connect(socket)) {
            NbdHandshake handshake = new NbdHandshake(relay);
            handshake.begin();
            return handshake.lines(option, data);
        }
    }

    boolean hasCertificate() {
        return tls.get().isPresent();
    }

    /** Connects with a socket that the kernel can take. It needs Linux and platform threads. */
    Connection<NativeSocket> connectNative(HostPort server) {
        Optional<TlsFiles> files = prepare();
        NativeSocket socket = NativeSocket.connect(server.resolve(), ServerLink.GREETING_TIMEOUT);
        return negotiate(socket, socket::setTimeout, files);
    }

    /** Connects with a socket of the JDK, which suits virtual threads. */
    Connection<SocketWire> connect(HostPort server) {
        Optional<TlsFiles> files = prepare();
        SocketWire socket = SocketWire.connect(server, ServerLink.GREETING_TIMEOUT);
        return negotiate(socket, socket::setTimeout, files);
    }

    /** Loads the library too. On a slow machine, that would outlast the server's timeout. */
    private Optional<TlsFiles> prepare() {
        Optional<TlsFiles> files = tls.get();
        if (files.isPresent()) {
            var _ = OpenSsl.isAvailable();
        }
        return files;
    }

    /** Returns whether a server answers a new connection within a time. */
    static boolean greets(HostPort server, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        try (NativeSocket socket = NativeSocket.connect(server.resolve(), timeout)) {
            return socket.awaitReadable(
                    Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
        } catch (StorageException e) {
            return false;
        }
    }

    private static <S extends Transport> Connection<S> negotiate(
            S socket, Consumer<Duration> timeout, Optional<TlsFiles> tls) {
        try {
            timeout.accept(ServerLink.GREETING_TIMEOUT);
            NbdHandshake handshake = new NbdHandshake(socket);
            handshake.begin();
            timeout.accept(ServerLink.TAKEOVER_TIMEOUT);
            if (tls.isEmpty()) {
                return new Connection<>(socket, socket);
            }
            handshake.startTls();
            return new Connection<>(socket, TlsTransport.start(socket, engine(tls.get())));
        } catch (StorageException e) {
            socket.close();
            throw e;
        }
    }

    /** Each connection has its own context, so it uses the current files and resumes no session. */
    private static SSLEngine engine(TlsFiles files) {
        SslContextBuilder builder =
                SslContextBuilder.forClient()
                        .sslProvider(TlsProvider.of(files.keyManager()))
                        .protocols("TLSv1.3")
                        .endpointIdentificationAlgorithm(null)
                        .trustManager(files.trustManager())
                        .keyManager(files.keyManager());
        try {
            return builder.build().newEngine(ByteBufAllocator.DEFAULT);
        } catch (SSLException e) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "the TLS files in " + files + " cannot be used: " + e.getMessage(),
                    e);
        }
    }
}
