package io.ashlar.ops.kubernetes.failover;

import io.ashlar.ops.kubernetes.client.Ref;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The pods and volumes of one node, and the rule for which of them a failover may move.
 *
 * @param unused the CSI ids of the volumes with failover that the node has in use without a pod
 */
record Workloads(List<Pod> pods, Set<String> unused) {

    /**
     * A pod that has a volume of this driver, or is one of Ashlar's own stateless pods.
     *
     * @param volumes the CSI ids of its volumes of this driver
     * @param wanted whether it should move
     * @param obstacle why it cannot
     */
    record Pod(
            Ref name, String uid, Set<String> volumes, boolean wanted, Optional<String> obstacle) {
        boolean moves() {
            return wanted && obstacle.isEmpty();
        }
    }

    /**
     * Fencing a volume would break each pod that uses it, so those pods move together or not at
     * all.
     */
    List<Pod> decided() {
        List<Pod> before = pods;
        while (true) {
            List<Pod> all = before;
            List<Pod> after =
                    all.stream().map(pod -> pod.moves() ? withObstacle(pod, all) : pod).toList();
            if (after.equals(before)) {
                return after;
            }
            before = after;
        }
    }

    private static Pod withObstacle(Pod pod, List<Pod> all) {
        Optional<String> obstacle =
                all.stream()
                        .filter(other ->
                                !other.moves()
                                        && !Collections.disjoint(other.volumes(), pod.volumes()))
                        .findFirst()
                        .map(other ->
                                "it shares a volume with the pod %s, which stays"
                                        .formatted(other.name()));
        return new Pod(pod.name(), pod.uid(), pod.volumes(), pod.wanted(), obstacle);
    }
}
