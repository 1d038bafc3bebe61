package io.ashlar.ops.csi.failover;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.csi.kubernetes.Api;
import io.ashlar.ops.csi.kubernetes.Events;
import io.ashlar.ops.csi.kubernetes.Kind;
import io.ashlar.ops.csi.kubernetes.Metadata;
import io.ashlar.ops.csi.kubernetes.Ref;
import io.ashlar.ops.csi.service.Names;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Carries out the {@link Plan} of a node as far as it can. A failed volume holds up only its pods.
 */
record PlanExecution(Api api, Fencing fencing) {

    private static final int PARALLEL_FENCES = 16;

    /** Removes the plan from the node once it is done. */
    void run(String node, Plan plan) {
        // A kubelet can write its node's annotations, and must not reach the pods of other nodes.
        Set<String> present =
                api.list(Kind.POD, "", Api.withField("spec.nodeName=" + node)).stream()
                        .map(Metadata::uid)
                        .collect(Collectors.toSet());
        List<Plan.Pod> pods =
                plan.pods().stream().filter(pod -> present.contains(pod.uid())).toList();
        // The controller need not wait for the fences, and takes the longest to start.
        pods.stream()
                .filter(pod -> pod.volumes().isEmpty())
                .forEach(pod -> delete(pod, lost(node) + ", so the pod is deleted"));
        Map<String, String> failures = fenceAll(node, plan.volumes());
        Set<String> kept = new HashSet<>(failures.keySet());
        for (Plan.Pod pod : pods) {
            Optional<String> failure =
                    pod.volumes().stream()
                            .flatMap(volume -> Stream.ofNullable(failures.get(volume)))
                            .findFirst();
            if (failure.isPresent()) {
                kept.addAll(pod.volumes());
                Events.warnOnce(
                        api,
                        ref(pod),
                        pod.uid(),
                        "FailoverDelayed",
                        "%s, but it cannot be fenced yet: %s".formatted(lost(node), failure.get()));
            } else if (!pod.volumes().isEmpty()) {
                delete(
                        pod,
                        "%s. It is fenced from %s, and the pod is deleted so that it can start on another node"
                                .formatted(
                                        lost(node),
                                        pod.volumes().stream()
                                                .map(Names::volumeOf)
                                                .collect(Collectors.joining(", "))));
            }
        }
        Set<String> released =
                plan.volumes().stream()
                        .map(Plan.Fence::handle)
                        .filter(handle -> !kept.contains(handle))
                        .map(handle -> WorkloadReader.IN_USE_PREFIX + handle)
                        .collect(Collectors.toSet());
        current(node, plan).ifPresent(now -> release(now, released));
        if (failures.isEmpty()) {
            current(node, plan)
                    .ifPresent(now -> {
                        Plan.removeFrom(now);
                        api.update(Kind.NODE, now);
                    });
        }
    }

    static String lost(String node) {
        return "Kubernetes and Ashlar have both lost node " + node;
    }

    private static Ref ref(Plan.Pod pod) {
        return Kind.POD.named(pod.namespace(), pod.name());
    }

    private void delete(Plan.Pod pod, String message) {
        Events.warnOnce(api, ref(pod), pod.uid(), "Failover", message);
        api.delete(ref(pod), pod.uid(), /* force= */ true);
    }

    /** Empty if another process has finished the plan. */
    private Optional<ObjectNode> current(String node, Plan plan) {
        return api.get(Kind.NODE.named("", node))
                .filter(now -> Plan.of(now).equals(Optional.of(plan)));
    }

    /** Returns the causes of the failures, by CSI id. */
    private Map<String, String> fenceAll(String node, List<Plan.Fence> volumes) {
        return volumes.stream()
                .gather(Gatherers.mapConcurrent(PARALLEL_FENCES, volume -> fence(node, volume)))
                .flatMap(Optional::stream)
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private Optional<Map.Entry<String, String>> fence(String node, Plan.Fence volume) {
        try {
            fencing.fence(node, volume);
            return Optional.empty();
        } catch (StorageException e) {
            return Optional.of(Map.entry(volume.handle(), String.valueOf(e.getMessage())));
        }
    }

    /**
     * Reports in the kubelet's place that the node no longer uses these volumes. Kubernetes then
     * detaches them at once, instead of after 6 minutes.
     */
    private void release(ObjectNode node, Set<String> volumes) {
        ArrayNode inUse = node.withArray("/status/volumesInUse");
        int before = inUse.size();
        if (inUse.removeIf(volume -> volumes.contains(volume.asText())).size() != before) {
            api.updateStatus(Kind.NODE, node);
        }
    }
}
