package io.ashlar.ops.kubernetes;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.CoordinatorChoice;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.ClientMachine;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.kubernetes.controller.Snapshots;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.snapshot.SnapshotCreation;
import io.ashlar.ops.volume.VolumeDeletion;
import io.ashlar.ops.volume.VolumeGrowth;
import io.ashlar.ops.volume.VolumePublication;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the CSI driver's {@link ClusterCalls} with a metadata client and the shared operations
 * in each subject's package.
 */
public final class CsiCluster implements ClusterCalls {
    private static final Logger LOG = LoggerFactory.getLogger(CsiCluster.class);

    private final MetadataClient metadata;
    private final Supplier<Optional<TlsFiles>> tls;

    public CsiCluster(MetadataClient metadata, Supplier<Optional<TlsFiles>> tls) {
        this.metadata = metadata;
        this.tls = tls;
    }

    @Override
    public ClusterAccess access() {
        return ClusterAccess.over(metadata, tls);
    }

    @Override
    public Answer ask(Query query) {
        return metadata.ask(query);
    }

    @Override
    public Answer submit(Command command) {
        return metadata.submit(command);
    }

    @Override
    public void grow(String volume, long bytes) {
        new VolumeGrowth(metadata, volume).run(bytes, /* reconnect= */ true);
    }

    @Override
    public void take(SnapshotName name) {
        new SnapshotCreation(metadata, Snapshots.TIMEOUT).run(List.of(name));
    }

    @Override
    public void delete(String volume) {
        new VolumeDeletion(metadata, tls)
                .run(
                        new Command.DeleteVolume(
                                volume,
                                /* force= */ false,
                                /* snapshots= */ false,
                                /* keepSnapshots= */ true),
                        LOG::warn);
    }

    @Override
    public void awaitServed(String volume, String export, String node) {
        // The handshake gives the lease to a server, so choose the one that the node will use.
        connector().probe(addresses(volume, ClientMachine.named(node)), export);
    }

    @Override
    public void awaitHeard(String volume) {
        new VolumePublication(metadata, volume).awaitCoordinator();
    }

    @Override
    public List<HostPort> servers(String volume) {
        return addresses(volume, ClientMachine.local());
    }

    @Override
    public List<HostPort> servers(String volume, String node) {
        return addresses(volume, new ClientMachine(node, ClientMachine.local().addresses()));
    }

    private List<HostPort> addresses(String volume, ClientMachine client) {
        return Addresses.of(
                CoordinatorChoice.of(ask(new Query.ShowVolume(volume), Answer.Volume.class).view()),
                ask(new Query.ListServers(), Answer.Servers.class).servers(),
                client::runs);
    }
}
