package io.ashlar.ops.kubernetes.publish;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.SubsystemNqn;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NvmePaths;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.volume.NvmeReport;
import io.ashlar.ops.volume.VolumePublication;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Publishes volumes to one node that attaches with NVMe, and looks up how it reaches them. */
public record NvmePublications(ClusterCalls cluster, String node) {

    /** Publishes a volume to the node, and waits until its coordinator enforces that. */
    NvmeTarget publish(String volume, boolean readOnly, boolean shared) {
        cluster.volume(
                volume); // NOT_FOUND for the name of a snapshot, which could be published, too
        NvmeReport report =
                new VolumePublication(cluster, volume)
                        .publishToHost(node, readOnly, shared, Optional.empty())
                        .target();
        return new NvmeTarget(
                export(cluster.volume(volume))
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.CONFLICT,
                                        "volume '" + volume + "' was unpublished meanwhile")),
                SubsystemNqn.parse(report.subsystem()).orElseThrow(),
                UUID.fromString(report.uuid()),
                report.addresses().stream().map(HostPort::parse).toList());
    }

    /** The current addresses of a publication; empty if it was revoked or its volume deleted. */
    public Optional<List<HostPort>> addresses(String volume, NvmeTarget target) {
        return cluster.findView(new Query.ShowVolume(volume))
                .filter(view -> view.volume().id().equals(target.subsystem().volume()))
                .filter(view -> export(view).equals(Optional.of(target.export())))
                .map(this::addresses);
    }

    private List<HostPort> addresses(VolumeView view) {
        Answer.Servers servers = cluster.listServers();
        return NvmePaths.of(view, servers.servers()).stream().map(NvmePort::address).toList();
    }

    private Optional<String> export(VolumeView view) {
        return view.volume()
                .publications()
                .of(node)
                .map(row -> new PublishedName(view.volume().name(), row.number()).toString());
    }
}
