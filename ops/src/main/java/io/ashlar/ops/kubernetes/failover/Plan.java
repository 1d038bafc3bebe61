package io.ashlar.ops.kubernetes.failover;

import io.ashlar.ops.json.Json;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.service.Identity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The steps of a failover, which an annotation of the lost node holds until they are done. It names
 * pods by UID and publications by number, so a process that repeats it late changes nothing.
 */
record Plan(List<Pod> pods, List<Fence> volumes) {

    private static final String ANNOTATION = Identity.DRIVER + "/failover-plan";

    /** A pod to delete once its volumes, given by their CSI ids, are fenced. */
    record Pod(String namespace, String name, String uid, List<String> volumes) {}

    /**
     * A volume to take from the node.
     *
     * @param handle its CSI id
     * @param publications the numbers of the node's publications, by node id
     * @param nfsClient the node's number among the clients of the volume's share; 0 if it is none
     *     of them, and -1 if the volume is not shared
     */
    record Fence(String handle, Map<String, Long> publications, long nfsClient) {}

    static Optional<Plan> of(JsonNode node) {
        return Optional.of(Metadata.annotation(node, ANNOTATION))
                .filter(text -> !text.isEmpty())
                .map(text -> Metadata.parse(text, Plan.class));
    }

    void addTo(ObjectNode node) {
        Metadata.annotations(node).put(ANNOTATION, Json.line(this));
    }

    static void removeFrom(ObjectNode node) {
        Metadata.annotations(node).remove(ANNOTATION);
    }
}
