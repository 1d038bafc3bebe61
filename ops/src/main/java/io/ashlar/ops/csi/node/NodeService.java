package io.ashlar.ops.csi.node;

import io.ashlar.common.crypt.Sha256;
import io.ashlar.ops.csi.message.ControllerCalls.Done;
import io.ashlar.ops.csi.message.IdentityCalls.Nothing;
import io.ashlar.ops.csi.message.NodeCalls.Expand;
import io.ashlar.ops.csi.message.NodeCalls.Leave;
import io.ashlar.ops.csi.message.NodeCalls.Publish;
import io.ashlar.ops.csi.message.NodeCalls.Stage;
import io.ashlar.ops.csi.message.NodeCalls.Stats;
import io.ashlar.ops.csi.nfs.NfsServer;
import io.ashlar.ops.csi.service.Methods;
import io.ashlar.ops.csi.service.Names;
import io.ashlar.ops.csi.service.Requests;
import io.ashlar.ops.csi.service.ServiceCapabilities;
import io.ashlar.ops.csi.service.Sharing;
import java.io.IOException;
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
        methods.add("Node/NodeGetInfo", Nothing.class, _ -> node.info());
        methods.add("Node/NodeGetCapabilities", Nothing.class, _ -> ServiceCapabilities.ofNode());
        methods.add("Node/NodeStageVolume", Stage.class, this::stage);
        methods.add("Node/NodeUnstageVolume", Leave.class, this::unstage);
        methods.add(
                "Node/NodePublishVolume",
                Publish.class,
                call ->
                        isClient(call.volume(), call.staging())
                                ? nfs.publish(call)
                                : node.publish(call));
        methods.add(
                "Node/NodeUnpublishVolume",
                Leave.class,
                call ->
                        isClient(call.volume(), call.path())
                                ? nfs.unmount(call)
                                : node.unpublish(call));
        methods.add(
                "Node/NodeGetVolumeStats",
                Stats.class,
                call -> isClient(call.volume(), call.path()) ? nfs.stats(call) : node.stats(call));
        methods.add(
                "Node/NodeExpandVolume",
                Expand.class,
                call ->
                        isClient(call.volume(), call.path())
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

    private Done stage(Stage call) {
        if (call.published().containsKey(NfsServer.ADDRESS)) {
            return nfs.stage(call);
        }
        if (call.capability().filter(Sharing::isNeeded).isPresent()) {
            throw Requests.invalid(
                    "a file system that several nodes write needs an NFS server: publish it first");
        }
        try {
            if (Names.isOfNfsServer(call.volume())) {
                Files.createDirectories(served);
                Files.writeString(note(call.volume()), call.volume());
            } else {
                // The kubelet does not unstage a server whose staging has failed.
                Files.deleteIfExists(note(Names.ofNfsServer(call.volume())));
            }
        } catch (IOException e) {
            throw FileSystems.failure(served, e);
        }
        return node.stage(call);
    }

    private Done unstage(Leave call) {
        if (isClient(call.volume(), call.path())) {
            return nfs.unmount(call);
        }
        Done done = node.unstage(call);
        try {
            Files.deleteIfExists(note(call.volume()));
        } catch (IOException e) {
            throw FileSystems.failure(served, e);
        }
        return done;
    }
}
