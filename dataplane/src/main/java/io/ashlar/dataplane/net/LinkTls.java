package io.ashlar.dataplane.net;

import io.ashlar.common.config.HostPort;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;

/**
 * The contexts for mutual TLS between servers.
 *
 * @param accepting the context for incoming connections, which requires a certificate from the
 *     connecting server
 * @param connecting the context for outgoing connections, which presents this server's certificate
 */
public record LinkTls(SslContext accepting, SslContext connecting) {

    /**
     * The timeout for sending TLS close_notify. It is short, so that a dead link closes quickly.
     */
    private static final long CLOSE_NOTIFY_MILLIS = 100;

    SslHandler accept(ByteBufAllocator memory) {
        return withShortCloseTimeout(accepting.newHandler(memory));
    }

    SslHandler connect(ByteBufAllocator memory, HostPort peer) {
        return withShortCloseTimeout(connecting.newHandler(memory, peer.host(), peer.port()));
    }

    private static SslHandler withShortCloseTimeout(SslHandler handler) {
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_NOTIFY_MILLIS);
        return handler;
    }
}
