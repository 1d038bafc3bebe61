package io.ashlar.ops.kubernetes.client;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.kubernetes.service.Identity;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Marks a node whose pods a failover has moved. A taint keeps new pods away from it, and a label
 * lets the driver list such nodes.
 */
public final class LostNode {

    /** The key of the taint and of the label. */
    public static final String KEY = Identity.DRIVER + "/lost";

    private static final String EFFECT = "NoSchedule";

    private LostNode() {}

    public static boolean isMarked(JsonNode node) {
        return !Metadata.label(node, KEY).isEmpty();
    }

    public static boolean isMarked(Api api, String node) {
        return api.get(Kind.NODE.named("", node)).filter(LostNode::isMarked).isPresent();
    }

    /**
     * Refuses to publish to a marked node. The attacher repeats a call whose reply it has missed,
     * also after a failover has fenced the node.
     */
    public static void requirePresent(Api api, String node) {
        if (isMarked(api, node)) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "node '%s' is lost, and has not returned: it gets no volumes while it has the label %s"
                            .formatted(node, KEY));
        }
    }

    public static void mark(ObjectNode node) {
        unmark(node);
        Metadata.labels(node).put(KEY, "true");
        node.withArray("/spec/taints").addObject().put("key", KEY).put("effect", EFFECT);
    }

    public static void unmark(ObjectNode node) {
        Metadata.labels(node).remove(KEY);
        node.withArray("/spec/taints")
                .removeIf(taint -> taint.path("key").asString("").equals(KEY));
    }

    /** Whether the scheduler could put the pod's successor on a marked node. */
    public static boolean isToleratedBy(JsonNode pod) {
        return pod.at("/spec/tolerations")
                .valueStream()
                .anyMatch(toleration ->
                        Set.of("", KEY).contains(toleration.path("key").asString(""))
                                && Set.of("", EFFECT)
                                        .contains(toleration.path("effect").asString("")));
    }
}
