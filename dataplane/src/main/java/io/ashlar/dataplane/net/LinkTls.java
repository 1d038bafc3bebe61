package io.ashlar.dataplane.net;

import io.ashlar.common.config.HostPort;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;

/**
 * The contexts for mutual TLS between servers.
 *
 * @param accepting the context for incoming connections, which requires a certificate from the
 *     connecting server
 * @param connecting the context for outgoing connections, which presents this server's certificate
 * @param peerName the name that the other server's certificate must have; if empty, its host
 */
public record LinkTls(SslContext accepting, SslContext connecting, Optional<String> peerName) {

    /**
     * The timeout for sending TLS close_notify. It is short, so that a dead link closes quickly.
     */
    private static final long CLOSE_NOTIFY_MILLIS = 100;

    /** Creates contexts that check each server's certificate for its host. */
    public LinkTls(SslContext accepting, SslContext connecting) {
        this(accepting, connecting, Optional.empty());
    }

    /** Returns a copy that checks certificates for another name. */
    public LinkTls withPeerName(Optional<String> name) {
        return new LinkTls(accepting, connecting, name);
    }

    SslHandler accept(ByteBufAllocator memory) {
        return withShortCloseTimeout(accepting.newHandler(memory));
    }

    SslHandler connect(ByteBufAllocator memory, HostPort peer) {
        return withShortCloseTimeout(
                connecting.newHandler(memory, peerName.orElse(peer.host()), peer.port()));
    }

    private static SslHandler withShortCloseTimeout(SslHandler handler) {
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
        return handler;
    }
}
