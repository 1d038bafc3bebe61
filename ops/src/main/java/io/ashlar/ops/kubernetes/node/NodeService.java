package io.ashlar.ops.kubernetes.node;

import csi.v1.Csi.NodeExpandVolumeRequest;
import csi.v1.Csi.NodeGetCapabilitiesRequest;
import csi.v1.Csi.NodeGetInfoRequest;
import csi.v1.Csi.NodeGetVolumeStatsRequest;
import csi.v1.Csi.NodePublishVolumeRequest;
import csi.v1.Csi.NodeStageVolumeRequest;
import csi.v1.Csi.NodeUnpublishVolumeRequest;
import csi.v1.Csi.NodeUnstageVolumeRequest;
import io.ashlar.common.crypt.Sha256;
import io.ashlar.ops.kubernetes.nfs.NfsServer;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.service.Requests;
import io.ashlar.ops.kubernetes.service.ServiceCapabilities;
import io.ashlar.ops.kubernetes.service.Sharing;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Passes each Node call to {@link Node}, or to {@link NfsMounts} if it is for the client of a
 * shared volume. A node can have both the server and a client of one volume, and a call to unmount
 * something that is no longer mounted does not say which it means. A file therefore records each
 * volume that is staged for its NFS server.
 */
public final class NodeService {

    private final Node node;
    private final NfsMounts nfs = new NfsMounts();
    private final Path served;

    /** {@code notes} is the directory in which the plugin records its attachments. */
    public NodeService(Node node, Path notes) {
        this.node = node;
        this.served = notes.resolve(".served");
    }

    public void addTo(Methods methods) {
        methods.add(NodeGetInfoRequest.parser(), _ -> node.info());
        methods.add(NodeGetCapabilitiesRequest.parser(), _ -> ServiceCapabilities.ofNode());
        methods.addAction(NodeStageVolumeRequest.parser(), this::stage);
        methods.addAction(NodeUnstageVolumeRequest.parser(), this::unstage);
        methods.addAction(NodePublishVolumeRequest.parser(), this::publish);
        methods.addAction(NodeUnpublishVolumeRequest.parser(), this::unpublish);
        methods.add(
                NodeGetVolumeStatsRequest.parser(),
                call ->
                        isClient(call.getVolumeId(), call.getVolumePath())
                                ? nfs.stats(call)
                                : node.stats(call));
        methods.add(
                NodeExpandVolumeRequest.parser(),
                call ->
                        isClient(call.getVolumeId(), call.getVolumePath())
                                ? nfs.expand(call)
                                : node.expand(call));
    }

    private boolean isClient(String id, String path) {
        return !Names.isOfNfsServer(id)
                && !path.isEmpty()
                && (Files.exists(note(Names.ofNfsServer(id)))
                        || NfsMounts.isMounted(Path.of(path)));
    }

    private Path note(String id) {
        return served.resolve(Sha256.ofText(id));
    }

    private void stage(NodeStageVolumeRequest call) {
        if (call.getPublishContextMap().containsKey(NfsServer.ADDRESS)) {
            nfs.stage(call);
            return;
        }
        if (Sharing.isNeeded(call.getVolumeCapability())) {
            throw Requests.invalid(
                    "a file system that several nodes write needs an NFS server: publish it first");
        }
        String id = call.getVolumeId();
        if (Names.isOfNfsServer(id)) {
            FileSystems.directory(served);
            FileSystems.access(served, () -> Files.writeString(note(id), id));
        } else {
            // The kubelet does not unstage a server whose staging has failed.
            FileSystems.access(served, () -> Files.deleteIfExists(note(Names.ofNfsServer(id))));
        }
        node.stage(call);
    }

    private void publish(NodePublishVolumeRequest call) {
        if (isClient(call.getVolumeId(), call.getStagingTargetPath())) {
            nfs.publish(call);
        } else {
            node.publish(call);
        }
    }

    private void unpublish(NodeUnpublishVolumeRequest call) {
        if (isClient(call.getVolumeId(), call.getTargetPath())) {
            nfs.unmount(call.getVolumeId(), Path.of(call.getTargetPath()));
        } else {
            node.unpublish(call);
        }
    }

    private void unstage(NodeUnstageVolumeRequest call) {
        if (isClient(call.getVolumeId(), call.getStagingTargetPath())) {
            nfs.unmount(call.getVolumeId(), Path.of(call.getStagingTargetPath()));
            return;
        }
        node.unstage(call);
        FileSystems.access(served, () -> Files.deleteIfExists(note(call.getVolumeId())));
    }
}
