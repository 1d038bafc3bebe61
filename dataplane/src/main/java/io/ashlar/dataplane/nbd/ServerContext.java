package io.ashlar.dataplane.nbd;

import io.ashlar.dataplane.loop.Wakefulness;
import io.ashlar.dataplane.volume.VolumeDirectory;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslContext;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The state that all connections of an NBD server share. Thread-safe. */
record ServerContext(
        VolumeDirectory directory,
        AccessRules rules,
        Optional<SslContext> tls,
        NbdLimits limits,
        NbdMetrics metrics,
        HandshakeGate gate,
        ByteBudget budget,
        VolumeLoads loads,
        Map<EventLoop, BytePool> pools,
        Map<EventLoop, Wakefulness> watched) {

    static ServerContext of(
            VolumeDirectory directory,
            AccessRules rules,
            Optional<SslContext> tls,
            NbdLimits limits,
            NbdMetrics metrics,
            VolumeLoads loads) {
        HandshakeGate gate = new HandshakeGate(limits.handshakes(), metrics);
        ByteBudget budget =
                new ByteBudget(
                        limits.serverBytes(),
                        limits.ownBytes(),
                        limits.spareBytes(),
                        metrics.payloadBytes());
        return new ServerContext(
                directory,
                rules,
                tls,
                limits,
                metrics,
                gate,
                budget,
                loads,
                new ConcurrentHashMap<>(),
                new ConcurrentHashMap<>());
    }

    /** Returns the object that detects when an event loop was paused. Use it on that loop only. */
    Wakefulness wakefulness(EventLoop loop) {
        return watched.computeIfAbsent(loop, Wakefulness::new);
    }

    /** Returns the byte pool of a loop, for use on that loop only. */
    BytePool pool(EventLoop loop) {
        return pools.computeIfAbsent(loop, _ -> new BytePool(budget, loop));
    }
}
