package io.ashlar.ops.kubernetes.service;

import csi.v1.Csi.ControllerGetCapabilitiesResponse;
import csi.v1.Csi.ControllerServiceCapability.RPC;
import csi.v1.Csi.GroupControllerGetCapabilitiesResponse;
import csi.v1.Csi.GroupControllerServiceCapability;
import csi.v1.Csi.NodeGetCapabilitiesResponse;
import csi.v1.Csi.NodeServiceCapability;
import java.util.stream.Stream;

/** The capabilities that the Controller, GroupController and Node services advertise. */
public final class ServiceCapabilities {

    private ServiceCapabilities() {}

    /**
     * Leaves out {@code LIST_VOLUMES_PUBLISHED_NODES}. With it, csi-attacher publishes a volume
     * again to each node that the list omits, and so undoes a fence within a minute.
     */
    public static ControllerGetCapabilitiesResponse ofController() {
        var all = ControllerGetCapabilitiesResponse.newBuilder();
        Stream.of(
                        RPC.Type.CREATE_DELETE_VOLUME,
                        RPC.Type.PUBLISH_UNPUBLISH_VOLUME,
                        RPC.Type.LIST_VOLUMES,
                        RPC.Type.GET_CAPACITY,
                        RPC.Type.CREATE_DELETE_SNAPSHOT,
                        RPC.Type.LIST_SNAPSHOTS,
                        RPC.Type.CLONE_VOLUME,
                        RPC.Type.PUBLISH_READONLY,
                        RPC.Type.EXPAND_VOLUME,
                        RPC.Type.VOLUME_CONDITION,
                        RPC.Type.GET_VOLUME,
                        RPC.Type.SINGLE_NODE_MULTI_WRITER,
                        RPC.Type.MODIFY_VOLUME,
                        RPC.Type.GET_SNAPSHOT)
                .forEach(type -> all.addCapabilitiesBuilder().getRpcBuilder().setType(type));
        return all.build();
    }

    public static GroupControllerGetCapabilitiesResponse ofGroupController() {
        var all = GroupControllerGetCapabilitiesResponse.newBuilder();
        all.addCapabilitiesBuilder()
                .getRpcBuilder()
                .setType(
                        GroupControllerServiceCapability.RPC
                                .Type
                                .CREATE_DELETE_GET_VOLUME_GROUP_SNAPSHOT);
        return all.build();
    }

    public static NodeGetCapabilitiesResponse ofNode() {
        var all = NodeGetCapabilitiesResponse.newBuilder();
        Stream.of(
                        NodeServiceCapability.RPC.Type.STAGE_UNSTAGE_VOLUME,
                        NodeServiceCapability.RPC.Type.GET_VOLUME_STATS,
                        NodeServiceCapability.RPC.Type.EXPAND_VOLUME,
                        NodeServiceCapability.RPC.Type.VOLUME_CONDITION,
                        NodeServiceCapability.RPC.Type.SINGLE_NODE_MULTI_WRITER)
                .forEach(type -> all.addCapabilitiesBuilder().getRpcBuilder().setType(type));
        return all.build();
    }
}
