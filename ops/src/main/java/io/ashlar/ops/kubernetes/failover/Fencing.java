package io.ashlar.ops.kubernetes.failover;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Publications;
import io.ashlar.ops.kubernetes.nfs.Share;
import io.ashlar.ops.kubernetes.node.Heartbeats;
import io.ashlar.ops.kubernetes.publish.Publishing;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.share.ShareStore;
import io.ashlar.ops.volume.VolumePublication;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds out whether Ashlar has lost a node, and takes volumes from it. Thread-safe. */
record Fencing(MetadataClient metadata, ShareStore shares) {

    /** Returns the access that a node has now to the volume with this CSI id. */
    Plan.Fence accessOf(String node, String handle) {
        Optional<Share> share =
                Names.isOfNfsServer(handle) ? Optional.empty() : shares.find(handle);
        if (share.isPresent()) {
            return new Plan.Fence(
                    handle,
                    Map.of(),
                    Optional.ofNullable(share.get().clients().get(node))
                            .map(Share.Client::number)
                            .orElse(0L));
        }
        return new Plan.Fence(
                handle,
                publications(handle).stream()
                        .filter(each -> Publishing.nodeName(each.node()).equals(Optional.of(node)))
                        .collect(
                                Collectors.toMap(
                                        Publications.Publication::node,
                                        Publications.Publication::number)),
                -1);
    }

    private List<Publications.Publication> publications(String handle) {
        return metadata.findVolume(Names.volumeOf(handle))
                .map(volume -> volume.publications().rows())
                .orElse(List.of());
    }

    /** Whether the node has neither sent a heartbeat nor written to one of these volumes lately. */
    boolean isSilent(String node, List<Plan.Fence> volumes) {
        List<String> exclusive =
                volumes.stream()
                        .filter(each ->
                                !each.publications().isEmpty()
                                        && publications(each.handle()).size()
                                                == each.publications().size())
                        .map(each -> Names.volumeOf(each.handle()))
                        .toList();
        return Heartbeats.isSilent(metadata, node, exclusive);
    }

    /** Returns when the node's requests are refused. */
    void fence(String node, Plan.Fence access) {
        if (access.nfsClient() >= 0) {
            shares.revoke(
                    access.handle(),
                    (name, client) -> name.equals(node) && client.number() == access.nfsClient());
        }
        try {
            VolumePublication volume =
                    new VolumePublication(metadata, Names.volumeOf(access.handle()));
            access.publications()
                    .forEach((id, number) -> {
                        if (Publishing.nodeName(id).equals(Optional.of(node))) {
                            volume.fence(id, number);
                        }
                    });
        } catch (StorageException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
        }
    }
}
