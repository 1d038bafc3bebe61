package io.ashlar.ops.kubernetes.failover;

import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The problems of lost nodes whose pods have not moved. Thread-safe. */
final class LostNodeProblems {

    private final Map<String, Problem> refused = new ConcurrentHashMap<>();
    private final Map<String, Problem> delayed = new ConcurrentHashMap<>();

    /**
     * Records the pods that no failover will move from a node.
     *
     * @param stop why no pod moves, if that is so
     */
    void staying(String node, List<Workloads.Pod> pods, Optional<String> stop) {
        if (pods.isEmpty()) {
            refused.remove(node);
            return;
        }
        Workloads.Pod first = pods.getFirst();
        refused.put(
                node,
                ProblemKind.NODE_LOST.of(
                        node,
                        "%s, but the pod %s stays there%s, because %s: start the node, or make sure that it is off and give it the taint node.kubernetes.io/out-of-service"
                                .formatted(
                                        PlanExecution.lost(node),
                                        first.name(),
                                        pods.size() > 1
                                                ? " with %d more".formatted(pods.size() - 1)
                                                : "",
                                        first.obstacle().or(() -> stop).orElseThrow())));
    }

    /** Records that a node is alive, or has been deleted. */
    void clear(String node) {
        refused.remove(node);
    }

    /** Records why the last attempt has not finished the plan of a node. */
    void attempted(String node, Optional<String> delay) {
        delay.ifPresentOrElse(
                cause ->
                        delayed.put(
                                node,
                                ProblemKind.NODE_LOST.of(
                                        node,
                                        "%s, and its failover is retried until this cause is removed: %s"
                                                .formatted(PlanExecution.lost(node), cause))),
                () -> delayed.remove(node));
    }

    /**
     * Forgets the nodes that have returned or whose plans are done, and returns the other problems.
     */
    Collection<Problem> retain(Collection<String> lost, Collection<String> withPlan) {
        refused.keySet().retainAll(lost);
        delayed.keySet().retainAll(withPlan);
        Map<String, Problem> all = new HashMap<>(refused);
        all.putAll(delayed);
        return all.values();
    }
}
