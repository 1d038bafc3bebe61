package io.ashlar.ops.csi.service;

import io.ashlar.ops.csi.message.ControllerCalls;
import io.ashlar.ops.csi.message.ControllerCalls.Ability;
import java.util.stream.IntStream;

/**
 * The capabilities that the Controller, GroupController and Node services advertise, numbered as in
 * the CSI specification.
 */
public final class ServiceCapabilities {

    private static final int CREATE_DELETE_VOLUME = 1;
    private static final int PUBLISH_UNPUBLISH_VOLUME = 2;
    private static final int LIST_VOLUMES = 3;
    private static final int GET_CAPACITY = 4;
    private static final int CREATE_DELETE_SNAPSHOT = 5;
    private static final int LIST_SNAPSHOTS = 6;
    private static final int CLONE_VOLUME = 7;
    private static final int PUBLISH_READONLY = 8;
    private static final int EXPAND_VOLUME = 9;
    private static final int VOLUME_CONDITION = 11;
    private static final int GET_VOLUME = 12;
    private static final int SINGLE_NODE_MULTI_WRITER = 13;
    private static final int MODIFY_VOLUME = 14;
    private static final int GET_SNAPSHOT = 15;

    private static final int CREATE_DELETE_GET_GROUP_SNAPSHOT = 1;

    private static final int NODE_STAGE = 1;
    private static final int NODE_STATS = 2;
    private static final int NODE_EXPAND = 3;
    private static final int NODE_CONDITION = 4;
    private static final int NODE_SINGLE_NODE_MULTI_WRITER = 5;

    private ServiceCapabilities() {}

    /**
     * Leaves out {@code LIST_VOLUMES_PUBLISHED_NODES}. With it, csi-attacher publishes a volume
     * again to each node that the list omits, and so undoes a fence within a minute.
     */
    public static ControllerCalls.Abilities ofController() {
        return of(
                CREATE_DELETE_VOLUME,
                PUBLISH_UNPUBLISH_VOLUME,
                LIST_VOLUMES,
                GET_CAPACITY,
                CREATE_DELETE_SNAPSHOT,
                LIST_SNAPSHOTS,
                CLONE_VOLUME,
                PUBLISH_READONLY,
                EXPAND_VOLUME,
                VOLUME_CONDITION,
                GET_VOLUME,
                SINGLE_NODE_MULTI_WRITER,
                MODIFY_VOLUME,
                GET_SNAPSHOT);
    }

    public static ControllerCalls.Abilities ofGroupController() {
        return of(CREATE_DELETE_GET_GROUP_SNAPSHOT);
    }

    public static ControllerCalls.Abilities ofNode() {
        return of(
                NODE_STAGE, NODE_STATS, NODE_EXPAND, NODE_CONDITION, NODE_SINGLE_NODE_MULTI_WRITER);
    }

    private static ControllerCalls.Abilities of(int... numbers) {
        return new ControllerCalls.Abilities(IntStream.of(numbers).mapToObj(Ability::of).toList());
    }
}
