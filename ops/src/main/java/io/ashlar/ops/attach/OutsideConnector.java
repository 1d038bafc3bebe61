package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.ContextRequest;
import io.ashlar.dataplane.nbd.protocol.Dialect;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Connects to an NBD server that is no part of the cluster. It presents no certificate of the
 * cluster, and checks the server's name.
 */
final class OutsideConnector {

    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(10);

    private OutsideConnector() {}

    /** Opens an export, with block status if the server has it. */
    static BulkConnection connect(NbdAddress address, Duration timeout) {
        ChannelWire socket = new ChannelWire(address.resolve());
        CompletableFuture<Boolean> inTime = new CompletableFuture<>();
        var _ =
                inTime.completeOnTimeout(false, HANDSHAKE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .thenAccept(done -> {
                            if (!done) {
                                socket.close();
                            }
                        });
        Transport wire = socket;
        try {
            socket.connect();
            NbdHandshake.Greeting server = new NbdHandshake(socket).greet();
            if (address.tls()) {
                new NbdHandshake(socket).startStandardTls();
                wire = TlsTransport.start(socket, engine(address));
            }
            NbdHandshake handshake = new NbdHandshake(wire);
            boolean structured = server.fixed() && handshake.offersStructuredReplies();
            List<Integer> contexts =
                    structured
                            ? handshake.selectIfOffered(address.export(), ContextRequest.ALLOCATION)
                            : List.of();
            NbdHandshake.Export export = handshake.open(address.export(), server);
            return new BulkConnection(
                    new BulkConnection.Peer(address.endpoint(), wire, socket::close),
                    export,
                    contexts,
                    structured ? Dialect.STRUCTURED : Dialect.SIMPLE,
                    timeout);
        } catch (StorageException e) {
            wire.close();
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "cannot open the NBD export at %s: %s"
                            .formatted(address.endpoint(), reason(e, inTime.getNow(true))),
                    e);
        } finally {
            inTime.complete(true);
        }
    }

    private static String reason(StorageException failure, boolean inTime) {
        if (!inTime) {
            return "no answer within %d s; if this is qemu-nbd, it may be serving another client"
                    .formatted(HANDSHAKE_TIMEOUT.toSeconds());
        }
        return NbdHandshake.asksForTls(failure)
                ? "the server requires TLS: use nbds://"
                : String.valueOf(failure.getMessage());
    }

    private static SSLEngine engine(NbdAddress address) {
        HostPort server = address.server().orElseThrow();
        try {
            SslContextBuilder builder =
                    SslContextBuilder.forClient()
                            .sslProvider(SslProvider.JDK)
                            .endpointIdentificationAlgorithm("HTTPS");
            address.certificates()
                    .ifPresent(directory -> {
                        builder.trustManager(directory.resolve("ca-cert.pem").toFile());
                        Path own = directory.resolve("client-cert.pem");
                        if (Files.exists(own)) {
                            builder.keyManager(
                                    own.toFile(), directory.resolve("client-key.pem").toFile());
                        }
                    });
            return builder.build()
                    .newEngine(ByteBufAllocator.DEFAULT, server.host(), server.port());
        } catch (SSLException | IllegalArgumentException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "the certificates cannot be used: " + e.getMessage(), e);
        }
    }
}
