package io.ashlar.ops.kubernetes.service;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.ClientMachine;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.snapshot.SnapshotCreation;
import io.ashlar.ops.volume.VolumeDeletion;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster operations that the CSI driver needs. Thread-safe. Refusals are {@code
 * StorageException}s. A method that changes something returns when the change has taken effect.
 */
public record ClusterCalls(MetadataClient metadata, Supplier<Optional<TlsFiles>> tlsFiles)
        implements ClusterAccess {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterCalls.class);

    /** About as long as the timeout of the Kubernetes sidecar that asks for a snapshot. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(20);

    @Override
    public Answer ask(Query query) {
        return metadata.ask(query);
    }

    @Override
    public Answer submit(Command command) {
        return metadata.submit(command);
    }

    @Override
    public Optional<TlsFiles> tls() {
        return tlsFiles.get();
    }

    /** Lists snapshots page by page. */
    public SnapshotPages snapshots() {
        return new SnapshotPages(query -> ask(query, Answer.Snapshots.class));
    }

    /** Returns the connector for the NBD connections of nodes. */
    public NbdConnector connector() {
        return new NbdConnector(tlsFiles);
    }

    /** The driver's owner closes the connection. */
    @Override
    public void close() {}

    /** Takes snapshots at one instant. */
    public void take(List<SnapshotName> names) {
        new SnapshotCreation(this, SNAPSHOT_TIMEOUT).run(names);
    }

    /** Deletes a snapshot; does nothing if it does not exist. */
    public void delete(SnapshotName name) {
        StorageException.ignoring(
                ErrorCode.NOT_FOUND,
                () ->
                        submit(
                                new Command.DeleteSnapshot(name.volume(), name.snapshot()),
                                Answer.Done.class));
    }

    /**
     * Deletes a volume, but not its snapshots; fails with {@code IN_USE} if a client is attached.
     */
    public void delete(String volume) {
        Command.DeleteVolume command =
                new Command.DeleteVolume(
                        volume,
                        /* force= */ false,
                        /* snapshots= */ false,
                        /* keepSnapshots= */ true);
        new VolumeDeletion(this, tlsFiles).run(command, LOG::warn);
    }

    /**
     * Waits until a server serves this export. By then, every node that may no longer use the
     * volume is fenced.
     */
    public void awaitServed(String volume, String export, String node) {
        // The handshake gives the lease to a server, so choose the one that the node will use.
        connector().probe(addresses(volume, ClientMachine.named(node)), export);
    }

    /** The NBD addresses for a volume, in order of preference. */
    public List<HostPort> servers(String volume) {
        return addresses(volume, ClientMachine.local());
    }

    /**
     * The NBD addresses for a volume, in order of preference for this machine, which is the given
     * node.
     */
    public List<HostPort> servers(String volume, String node) {
        return addresses(volume, new ClientMachine(node, ClientMachine.local().addresses()));
    }

    private List<HostPort> addresses(String volume, ClientMachine client) {
        return Addresses.forOwner(volume(volume), listServers().servers(), client::runs);
    }
}
