package io.ashlar.ops.volume;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.CoordinatorRefresh;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.NbdUris;
import io.ashlar.ops.report.OwnerReport;
import io.ashlar.ops.snapshot.VolumeExports;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Grants and revokes a node's access to a volume. A node is an NBD client or an NVMe host. Hosts
 * can also be granted access to a snapshot, which is named {@code VOLUME@SNAPSHOT}.
 */
public record VolumePublication(MetadataClient metadata, String volume, boolean replacesOthers) {

    /**
     * How long to wait for the coordinator. A live coordinator reads its volumes' metadata every
     * second.
     */
    private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(3);

    public VolumePublication(MetadataClient metadata, String volume) {
        this(metadata, volume, false);
    }

    /**
     * Returns a copy that, if {@code only} is set, ends all other publications when it publishes.
     */
    public VolumePublication only(boolean only) {
        return new VolumePublication(metadata, volume, only);
    }

    private Command command(
            String node, boolean readOnly, boolean shared, Optional<Boolean> requireAuth) {
        return new Command.PublishVolume(
                volume, node, readOnly, shared, requireAuth, replacesOthers);
    }

    /** Publishes the volume to a node, and returns the NBD export name that the node must use. */
    public String publish(String node, boolean readOnly, boolean shared) {
        Command command = command(node, readOnly, shared, Optional.empty());
        VolumeView view = metadata.submit(command, Answer.Volume.class).view();
        Publication publication =
                view.volume().publications().of(node).orElseThrow(() -> unpublishedSince(node));
        return new PublishedName(volume, publication.number()).toString();
    }

    /** Publishes the volume to an NBD client, and waits until the coordinator enforces that. */
    public NbdExportReport publishToNode(String node, boolean readOnly, boolean shared) {
        if (Publications.isHost(node)) {
            throw new StorageException(
                    ErrorCode.INVALID, "'%s' is an NQN: publish to it with --host".formatted(node));
        }
        Answers.retryWhileUnavailable(() -> publish(node, readOnly, shared));
        return nodes(enforced(metadata.volume(volume))).stream()
                .filter(report -> report.node().equals(node))
                .findFirst()
                .orElseThrow(() -> unpublishedSince(node));
    }

    /** Lists the publications to NBD clients. A snapshot has none. */
    public List<NbdExportReport> nodes() {
        return SnapshotName.of(volume).isPresent() ? List.of() : nodes(metadata.volume(volume));
    }

    private List<NbdExportReport> nodes(VolumeView view) {
        List<Publication> rows =
                view.volume().publications().rows().stream()
                        .filter(row ->
                                !Publications.isHost(row.node())
                                        && !row.node().equals(RewriteRow.NODE)
                                        && !row.node().equals(ReplicationRow.NODE))
                        .toList();
        if (rows.isEmpty()) {
            return List.of();
        }
        Answer.Servers cluster = NbdUris.awaitReport(metadata);
        List<HostPort> addresses = Addresses.of(view, cluster.servers());
        return rows.stream().map(row -> export(row, addresses, NbdUris.of(cluster))).toList();
    }

    private NbdExportReport export(Publication row, List<HostPort> addresses, NbdUris schemes) {
        String export = new PublishedName(volume, row.number()).toString();
        List<String> uris =
                addresses.stream().map(address -> schemes.uri(address, export)).toList();
        return new NbdExportReport(
                volume, row.node(), row.readOnly(), export, uris, row.owner().map(OwnerReport::of));
    }

    private StorageException unpublishedSince(String node) {
        return new StorageException(
                ErrorCode.CONFLICT,
                "'%s' was published to '%s', and has been unpublished since"
                        .formatted(volume, node));
    }

    /**
     * Publishes the volume or snapshot to an NVMe host, and waits until the coordinator enforces
     * that. Repeating the call changes nothing.
     *
     * @param requireAuth whether the host must authenticate; empty keeps the setting of an existing
     *     publication
     */
    public HostPublicationReport publishToHost(
            String hostNqn, boolean readOnly, boolean shared, Optional<Boolean> requireAuth) {
        if (!Publications.isHost(hostNqn)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'%s' is not an NQN, which starts with 'nqn.': see /etc/nvme/hostnqn on the host"
                            .formatted(hostNqn));
        }
        Command command = command(hostNqn, readOnly, shared, requireAuth);
        VolumeView view =
                Answers.retryWhileUnavailable(() -> metadata.submit(command, Answer.Volume.class))
                        .view();
        enforced(view);
        return hosts(view).stream()
                .filter(report -> report.target().host().equals(hostNqn))
                .findFirst()
                .orElseThrow(() -> unpublishedSince(hostNqn));
    }

    /** Lists the publications to NVMe hosts. */
    public List<HostPublicationReport> hosts() {
        return hosts(
                metadata.volumeOrRetained(
                        SnapshotName.of(volume).map(SnapshotName::volume).orElse(volume)));
    }

    private List<HostPublicationReport> hosts(VolumeView view) {
        return NvmeReport.ask(metadata, view).stream()
                .filter(report -> report.name().equals(volume))
                .map(report -> HostPublicationReport.of(report, view))
                .toList();
    }

    /** Waits neither for a snapshot nor for a dead coordinator, whose successor reads the list. */
    private VolumeView enforced(VolumeView view) {
        return SnapshotName.of(volume).isEmpty() && view.hasLiveHolder()
                ? CoordinatorRefresh.await(metadata, view)
                : view;
    }

    private Publications publications() {
        Optional<SnapshotName> snapshot = SnapshotName.of(volume);
        if (snapshot.isEmpty()) {
            return metadata.volume(volume).volume().publications();
        }
        VolumeView view = metadata.volumeOrRetained(snapshot.get().volume());
        return VolumeExports.taken(view, snapshot.get()).publications();
    }

    /**
     * Ends the node's current publication, if any. The command includes the publication's number,
     * so that a delayed request cannot end a later publication to the same node.
     *
     * @param node the node's id; empty for all nodes
     */
    public void unpublish(String node) {
        long number = publications().of(node).map(Publication::number).orElse(0L);
        if (number != 0 || node.isEmpty()) {
            metadata.submit(new Command.UnpublishVolume(volume, node, number), Answer.Volume.class);
        }
    }

    /**
     * Ends a node's publication, if it has one, and returns only when the coordinator refuses the
     * node's requests.
     *
     * @throws StorageException {@code UNAVAILABLE} if the coordinator does not confirm that in time
     */
    public void fence(String node) {
        fence(node, 0);
    }

    /**
     * Like {@link #fence(String)}, but keeps a publication with another number, unless that is 0.
     */
    public void fence(String node, long number) {
        VolumeView view =
                metadata.submit(
                                new Command.UnpublishVolume(volume, node, number),
                                Answer.Volume.class)
                        .view();
        enforced(view);
    }

    /**
     * Unpublishes the volume at an operator's request, and waits for the coordinator.
     *
     * @param node a node's name or id; empty for all nodes
     * @param nodeId maps a node's name to its id
     * @throws StorageException {@code NOT_FOUND} if the volume is not published to that node
     */
    public DoneReport revoke(Optional<String> node, UnaryOperator<String> nodeId) {
        List<String> nodes = publications().rows().stream().map(Publication::node).toList();
        String id = node.map(name -> find(nodes, name, nodeId.apply(name))).orElse("");
        metadata.submit(new Command.UnpublishVolume(volume, id, 0), Answer.Volume.class);
        if (SnapshotName.of(volume).isEmpty()) {
            awaitCoordinator();
        }
        return new DoneReport("unpublished", volume);
    }

    private String find(List<String> nodes, String name, String id) {
        return nodes.stream()
                .filter(node -> node.equals(name) || node.equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "volume '%s' is not published to '%s', but to %s"
                                        .formatted(volume, name, nodes)));
    }

    /** Waits up to 3 s for the coordinator to apply the current list of publications. */
    public void awaitCoordinator() {
        Polling.until(COORDINATOR_TIMEOUT, () -> !metadata.volume(volume).volume().outgrown());
    }
}
