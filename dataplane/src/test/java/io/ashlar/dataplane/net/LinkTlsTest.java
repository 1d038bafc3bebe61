package io.ashlar.dataplane.net;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.dataplane.nbd.TestCertificates;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for which name a server's certificate is checked. */
class LinkTlsTest {

    @Test
    void thePeerNameReplacesTheAddress(@TempDir Path scratch) throws Exception {
        TestCertificates localhost = TestCertificates.makeForDaemon(scratch, "server");
        LinkTls tls =
                new LinkTls(
                        SslContextBuilder.forServer(localhost.key(), localhost.certificate())
                                .build(),
                        SslContextBuilder.forClient()
                                .trustManager(localhost.certificate())
                                .build());

        assertFalse(connects(tls, "127.0.0.2"));
        assertTrue(connects(tls.withPeerName(Optional.of("localhost")), "127.0.0.2"));
        assertFalse(connects(tls.withPeerName(Optional.of("other")), "127.0.0.1"));
    }

    private static boolean connects(LinkTls tls, String host) {
        SslHandler connecting =
                tls.connect(UnpooledByteBufAllocator.DEFAULT, new HostPort(host, 1));
        EmbeddedChannel server = new EmbeddedChannel(tls.accept(UnpooledByteBufAllocator.DEFAULT));
        EmbeddedChannel client = new EmbeddedChannel(connecting);
        try {
            boolean moved = true;
            while (moved) {
                moved = carry(client, server) || carry(server, client);
            }
            return connecting.handshakeFuture().isSuccess();
        } catch (DecoderException _) {
            return false;
        } finally {
            var _ = server.close();
            var _ = client.close();
        }
    }

    private static boolean carry(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        Object bytes = from.readOutbound();
        if (bytes != null) {
            to.writeInbound(bytes);
        }
        return bytes != null;
    }
}
