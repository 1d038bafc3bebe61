package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.front.ClientResources;
import io.ashlar.dataplane.front.ConnectionMetrics;
import io.ashlar.dataplane.front.HandshakeGate;
import io.ashlar.dataplane.loop.Wakefulness;
import io.ashlar.dataplane.volume.VolumeDirectory;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.util.Map;
import java.util.Optional;

/** The state that all connections of an NBD server share. Thread-safe. */
record ServerContext(
        VolumeDirectory directory,
        AccessRules rules,
        Optional<SslContext> tls,
        NbdLimits limits,
        NbdMetrics metrics,
        ConnectionMetrics connections,
        HandshakeGate gate,
        ClientResources resources,
        Map<EventLoop, Wakefulness> watched,
        Map<Channel, NbdServer.Attachment> attachments) {

    /** Returns the object that detects when an event loop was paused. Use it on that loop only. */
    Wakefulness wakefulness(EventLoop loop) {
        return watched.computeIfAbsent(loop, Wakefulness::new);
    }
}
