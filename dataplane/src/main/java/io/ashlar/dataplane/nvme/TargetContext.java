package io.ashlar.dataplane.nvme;

import com.codahale.metrics.Counter;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.front.ClientResources;
import io.ashlar.dataplane.front.ConnectionMetrics;
import io.ashlar.dataplane.front.HandshakeGate;
import io.ashlar.dataplane.nvme.auth.HostSecrets;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * The state that all connections of an NVMe server share. Thread-safe.
 *
 * @param discoveries limits the discovery controllers, which any host may create, so that they
 *     cannot use up the server's connections
 * @param extraQueues a permit for each I/O queue that a controller has beyond its first
 * @param longReplyBytes a permit for each unsent byte of a long reply on an admin queue
 */
record TargetContext(
        SubsystemDirectory directory,
        HostSecrets secrets,
        ClientResources resources,
        NvmeLimits limits,
        NvmeMetrics metrics,
        ConnectionMetrics connections,
        HandshakeGate gate,
        HandshakeGate discoveries,
        DiscoveryGenerations generations,
        Semaphore extraQueues,
        Semaphore longReplyBytes,
        Controllers controllers) {

    static TargetContext of(
            SubsystemDirectory directory,
            HostSecrets secrets,
            ClientResources resources,
            NvmeLimits limits,
            Metrics metrics) {
        ConnectionMetrics connections = ConnectionMetrics.of(metrics.registry(), "nvme");
        return new TargetContext(
                directory,
                secrets,
                resources,
                limits,
                NvmeMetrics.of(metrics.registry()),
                connections,
                new HandshakeGate(limits.handshakes(), connections),
                new HandshakeGate(
                        limits.handshakes(),
                        new ConnectionMetrics(
                                connections.open(), new Counter(), connections.dropped())),
                new DiscoveryGenerations(
                        limits.connections(),
                        TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis())),
                new Semaphore(limits.extraQueues()),
                new Semaphore(NvmeLimits.LONG_REPLY_BYTES),
                new Controllers());
    }
}
