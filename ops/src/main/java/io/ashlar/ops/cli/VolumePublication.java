package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.ops.csi.Driver;
import io.ashlar.ops.report.DoneReport;
import java.util.List;
import java.util.Optional;

/** Takes a volume back from nodes whose own controller does not do it. */
final class VolumePublication {

    private final CsiCluster cluster;
    private final String volume;

    VolumePublication(MetadataClient metadata, String volume) {
        this.cluster = new CsiCluster(metadata);
        this.volume = volume;
    }

    /** From one node, or from all. */
    DoneReport run(Optional<String> node) {
        List<String> nodes =
                cluster
                        .ask(new Query.ShowVolume(volume), Answer.Volume.class)
                        .view()
                        .volume()
                        .publications()
                        .rows()
                        .stream()
                        .map(Publication::node)
                        .toList();
        String which = node.map(name -> known(nodes, name)).orElse("");
        cluster.submit(new Command.UnpublishVolume(volume, which, 0), Answer.Volume.class);
        cluster.awaitHeard(volume);
        return new DoneReport("unpublished", volume);
    }

    /** By its name, or by the id that refusals show. */
    private String known(List<String> nodes, String name) {
        return nodes.stream()
                .filter(id -> id.equals(name) || id.equals(Driver.nodeId(name)))
                .findFirst()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "volume '%s' is not published to '%s', but to %s"
                                        .formatted(volume, name, nodes)));
    }
}
