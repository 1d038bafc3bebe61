package io.ashlar.ops.kubernetes.failover;

import io.ashlar.common.error.StorageException;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.Events;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.client.Ref;
import io.ashlar.ops.kubernetes.service.Names;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Carries out the {@link Plan} of a node as far as it can. A failed volume or pod delays only the
 * pods and volumes that belong to it.
 */
record PlanExecution(Api api, Fencing fencing) {

    private static final int PARALLEL_FENCES = 16;

    /** Removes the plan from the node once it is done, and otherwise returns why it is not. */
    Optional<String> run(String node, Plan plan) {
        // A kubelet can write its node's annotations, and must not reach the pods of other nodes.
        Set<String> present =
                api.list(Kind.POD, "", Api.withField("spec.nodeName=" + node))
                        .map(Metadata::uid)
                        .collect(Collectors.toSet());
        List<Plan.Pod> pods =
                plan.pods().stream().filter(pod -> present.contains(pod.uid())).toList();
        Map<Plan.Pod, String> left = new LinkedHashMap<>();
        // The controller need not wait for the fences, and takes the longest to start.
        for (Plan.Pod pod : pods) {
            if (pod.volumes().isEmpty()) {
                move(node, pod, Map.of()).ifPresent(cause -> left.put(pod, cause));
            }
        }
        Map<String, String> failures = fenceAll(node, plan.volumes());
        for (Plan.Pod pod : pods) {
            if (!pod.volumes().isEmpty()) {
                move(node, pod, failures).ifPresent(cause -> left.put(pod, cause));
            }
        }
        Set<String> kept = new HashSet<>(failures.keySet());
        left.keySet().forEach(pod -> kept.addAll(pod.volumes()));
        Set<String> released =
                plan.volumes().stream()
                        .map(Plan.Fence::handle)
                        .filter(handle -> !kept.contains(handle))
                        .map(handle -> WorkloadReader.IN_USE_PREFIX + handle)
                        .collect(Collectors.toSet());
        current(node, plan).ifPresent(now -> release(now, released));
        Optional<String> delay =
                Stream.concat(left.values().stream(), failures.values().stream()).findFirst();
        if (delay.isEmpty()) {
            current(node, plan)
                    .ifPresent(now -> {
                        Plan.removeFrom(now);
                        api.update(Kind.NODE, now);
                    });
        }
        return delay;
    }

    static String lost(String node) {
        return "Kubernetes and Ashlar have both lost node " + node;
    }

    private static Ref ref(Plan.Pod pod) {
        return Kind.POD.named(pod.namespace(), pod.name());
    }

    /** Deletes a pod unless one of its fences has failed. Returns why it stays, if it does. */
    private Optional<String> move(String node, Plan.Pod pod, Map<String, String> failures) {
        Optional<String> obstacle =
                pod.volumes().stream()
                        .flatMap(volume -> Stream.ofNullable(failures.get(volume)))
                        .findFirst()
                        .map(failure -> "it cannot be fenced yet: " + failure)
                        .or(() -> delete(node, pod));
        obstacle.ifPresent(cause ->
                Events.warnOnce(
                        api,
                        ref(pod),
                        pod.uid(),
                        "FailoverDelayed",
                        lost(node) + ", but " + cause));
        return obstacle;
    }

    /** Returns the cause of a failure, such as the refusal of an admission webhook. */
    private Optional<String> delete(String node, Plan.Pod pod) {
        String volumes =
                pod.volumes().stream().map(Names::volumeOf).collect(Collectors.joining(", "));
        String outcome =
                volumes.isEmpty()
                        ? ", so the pod is deleted"
                        : ". It is fenced from %s, and the pod is deleted so that it can start on another node"
                                .formatted(volumes);
        try {
            Events.warnOnce(api, ref(pod), pod.uid(), "Failover", lost(node) + outcome);
            api.delete(ref(pod), pod.uid(), /* force= */ true);
            return Optional.empty();
        } catch (StorageException e) {
            return Optional.of("the pod cannot be deleted yet: " + e.getMessage());
        }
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
        if (inUse.removeIf(volume -> volumes.contains(volume.asString(""))).size() != before) {
            api.updateStatus(Kind.NODE, node);
        }
    }
}
