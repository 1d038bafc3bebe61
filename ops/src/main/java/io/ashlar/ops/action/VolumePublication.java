package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.DoneReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Grants and revokes a Kubernetes node's access to a volume. */
public final class VolumePublication {

    private static final Logger LOG = LoggerFactory.getLogger(VolumePublication.class);

    /**
     * How long to wait for the coordinator. A live coordinator reads its volumes' metadata every
     * second.
     */
    private static final Duration COORDINATOR_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final MetadataRequests metadata;
    private final String volume;

    public VolumePublication(MetadataRequests metadata, String volume) {
        this.metadata = metadata;
        this.volume = volume;
    }

    /** Publishes the volume to a node, and returns the NBD export name that the node must use. */
    public String publish(String node, boolean readOnly, boolean shared) {
        Command command = new Command.PublishVolume(volume, node, readOnly, shared);
        VolumeView view = metadata.submit(command, Answer.Volume.class).view();
        Publication publication = view.volume().publications().of(node).orElseThrow();
        if (readOnly) {
            warnIfNotEnforced(node);
        }
        return new PublishedName(volume, publication.number()).toString();
    }

    /** Does not refuse the publication, so that read-only pods can start during an upgrade. */
    private void warnIfNotEnforced(String node) {
        List<String> old =
                metadata.ask(new Query.ListServers(true), Answer.Servers.class)
                        .below(ServerReport.READ_ONLY_PUBLICATIONS);
        if (!old.isEmpty()) {
            LOG.warn(
                    "volume '{}' is published read-only to {}, but only the node enforces that until these servers are upgraded: {}",
                    volume,
                    node,
                    String.join(", ", old));
        }
    }

    /**
     * Ends the node's current publication, if any. The command includes the publication's number,
     * so that a delayed request cannot end a later publication to the same node.
     *
     * @param node the node's id; empty for all nodes
     */
    public void unpublish(String node) {
        long number =
                metadata.volume(volume)
                        .volume()
                        .publications()
                        .of(node)
                        .map(Publication::number)
                        .orElse(0L);
        if (number != 0 || node.isEmpty()) {
            metadata.submit(new Command.UnpublishVolume(volume, node, number), Answer.Volume.class);
        }
    }

    /**
     * Unpublishes the volume at an operator's request, and waits for the coordinator.
     *
     * @param node a node's name or id; empty for all nodes
     * @param nodeId maps a node's name to its id
     * @throws StorageException {@code NOT_FOUND} if the volume is not published to that node
     */
    public DoneReport revoke(Optional<String> node, UnaryOperator<String> nodeId) {
        List<String> nodes =
                metadata.volume(volume).volume().publications().rows().stream()
                        .map(Publication::node)
                        .toList();
        String id = node.map(name -> find(nodes, name, nodeId.apply(name))).orElse("");
        metadata.submit(new Command.UnpublishVolume(volume, id, 0), Answer.Volume.class);
        awaitCoordinator();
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
        long startNanos = System.nanoTime();
        while (metadata.volume(volume).volume().outgrown()
                && System.nanoTime() - startNanos < COORDINATOR_TIMEOUT.toNanos()) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }
}
