package io.ashlar.ops.daemon;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.common.metrics.Readiness;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.PeerConfig;
import io.ashlar.metadata.raft.SharedRegistries;
import io.ashlar.ops.health.notify.Notifier;
import io.ashlar.ops.work.PeriodicTask;

/**
 * Runs a metadata peer with its notifier, and collects its metrics and those of Ratis. At most one
 * runs per process.
 */
public final class MetadataProcess implements AutoCloseable {

    private final Metrics metrics;
    private final MetadataPeer peer;
    private final Export shown;
    private final Runnable stopNotifier;
    private final PeriodicTask journal;

    private MetadataProcess(PeerConfig config, Metrics metrics, MetadataPeer peer) {
        this.stopNotifier =
                Notifier.start(config.id(), config.directory(), peer.local(), config.tls());
        this.journal = AuditJournal.start(peer.local(), config.directory());
        this.metrics = metrics;
        this.peer = peer;
        this.shown = peer.showIn(metrics);
    }

    /** Starts the peer, with {@link MetadataPeer#startAutomatic} if {@code automatic} is set. */
    public static MetadataProcess start(PeerConfig config, boolean automatic) {
        Metrics metrics = new Metrics();
        SharedRegistries.into(metrics);
        return new MetadataProcess(
                config,
                metrics,
                automatic ? MetadataPeer.startAutomatic(config) : MetadataPeer.start(config));
    }

    /** Exports the metrics through JMX. */
    public void exportMetrics() {
        metrics.export();
    }

    /** Returns the check that the peer has caught up with a leader. */
    public Readiness readiness() {
        return peer::notReady;
    }

    /** The address on which the peer listens. */
    public HostPort address() {
        return peer.address();
    }

    @Override
    public void close() {
        stopNotifier.run();
        journal.close();
        shown.close();
        peer.close();
        metrics.close();
    }
}
