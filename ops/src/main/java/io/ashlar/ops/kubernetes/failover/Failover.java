package io.ashlar.ops.kubernetes.failover;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.kubernetes.client.Api;
import io.ashlar.ops.kubernetes.client.Events;
import io.ashlar.ops.kubernetes.client.Kind;
import io.ashlar.ops.kubernetes.client.LostNode;
import io.ashlar.ops.kubernetes.client.Metadata;
import io.ashlar.ops.kubernetes.service.ProblemReports;
import io.ashlar.ops.kubernetes.share.ShareStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The periodic task that finds lost nodes, and moves their pods. One thread runs it, and the plans
 * run on others, so that a slow fence does not delay the detection of the next node.
 */
public final class Failover {

    private static final Logger LOG = LoggerFactory.getLogger(Failover.class);

    private static final String LEASE_NAMESPACE = "kube-node-lease";
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The time after which a lost node is examined again, if it had nothing to move. */
    private static final Duration RECHECK = Duration.ofSeconds(15);

    private final Api api;
    private final WorkloadReader reader;
    private final Fencing fencing;
    private final ProblemReports reports;
    private final int maxLostPercent;
    private final Executor plans;
    private final Set<String> executing = ConcurrentHashMap.newKeySet();
    private final NodeLeases leases = new NodeLeases();
    private final LostNodeProblems problems = new LostNodeProblems();
    private final Map<NodeLeases.Lease, Long> examinedAt = new HashMap<>();

    /** No pod moves if more than one node, and more than {@code maxLostPercent}, vanish at once. */
    public Failover(MetadataClient metadata, ShareStore shares, int maxLostPercent) {
        this(metadata, shares, maxLostPercent, Thread::startVirtualThread);
    }

    Failover(MetadataClient metadata, ShareStore shares, int maxLostPercent, Executor plans) {
        this.plans = plans;
        this.api = shares.api();
        this.reader = new WorkloadReader(api, shares.namespace());
        this.fencing = new Fencing(metadata, shares);
        this.reports = new ProblemReports(metadata);
        this.maxLostPercent = maxLostPercent;
    }

    /** Polls until the thread is interrupted. */
    public void repeat() {
        Polling.repeat(INTERVAL, () -> poll(System.nanoTime()));
    }

    /** {@code now} is a monotonic time in nanoseconds. */
    void poll(long now) {
        attempt(() -> {
            List<NodeLeases.Lease> current =
                    api.list(Kind.LEASE, LEASE_NAMESPACE, Map.of())
                            .flatMap(each -> NodeLeases.Lease.of(each).stream())
                            .toList();
            leases.observe(current, now);
            examinedAt.values().removeIf(at -> now - at >= RECHECK.toNanos());
            for (NodeLeases.Lease lease : leases.expired()) {
                if (!examinedAt.containsKey(lease)) {
                    attempt(() -> examine(lease, now));
                }
            }
            List<ObjectNode> marked = api.list(Kind.NODE, "", Api.withLabel(LostNode.KEY)).toList();
            marked.forEach(node -> attempt(() -> advance(node)));
            reports.send(
                    problems.retain(
                            leases.expired().stream().map(NodeLeases.Lease::node).toList(),
                            marked.stream()
                                    .filter(node -> Plan.of(node).isPresent())
                                    .map(Metadata::name)
                                    .toList()));
        });
    }

    /** Stores a plan if a node that Kubernetes has lost is lost to Ashlar too. */
    private void examine(NodeLeases.Lease lease, long now) {
        String name = lease.node();
        ObjectNode node = api.get(Kind.NODE.named("", name)).orElse(null);
        if (node == null) {
            problems.clear(name);
            return;
        }
        if (Plan.of(node).isPresent()) {
            return;
        }
        if (!fencing.isSilent(name, List.of())) {
            problems.clear(name);
            return;
        }
        Workloads workloads = reader.read(node);
        List<Workloads.Pod> pods = workloads.decided();
        Plan plan = plan(name, pods, workloads.unused());
        if (!fencing.isSilent(name, plan.volumes())) {
            problems.clear(name);
            return;
        }
        Optional<String> stop = reasonToStop(lease);
        for (Workloads.Pod pod : pods) {
            Optional<String> obstacle = pod.obstacle().or(() -> stop);
            if (pod.wanted() && obstacle.isPresent()) {
                Events.warnOnce(
                        api,
                        pod.name(),
                        pod.uid(),
                        "FailoverRefused",
                        "%s, but the pod stays: %s"
                                .formatted(PlanExecution.lost(name), obstacle.get()));
            }
        }
        if (stop.isPresent() || (plan.pods().isEmpty() && plan.volumes().isEmpty())) {
            examinedAt.put(lease, now);
        } else if (isUnchanged(lease)) { // the queries above may have taken long
            LostNode.mark(node);
            plan.addTo(node);
            api.update(Kind.NODE, node);
        }
        problems.staying(name, stopped(name, pods, stop.isPresent()), stop);
    }

    /** Returns the pods with volumes that stay on a node, unless one of them still writes. */
    private List<Workloads.Pod> stopped(String node, List<Workloads.Pod> pods, boolean allStay) {
        List<Workloads.Pod> staying =
                pods.stream()
                        .filter(pod -> !pod.volumes().isEmpty() && (allStay || !pod.moves()))
                        .toList();
        List<Plan.Fence> volumes =
                staying.stream()
                        .flatMap(pod -> pod.volumes().stream())
                        .map(handle -> fencing.accessOf(node, handle))
                        .toList();
        return staying.isEmpty() || fencing.isSilent(node, volumes) ? staying : List.of();
    }

    private Optional<String> reasonToStop(NodeLeases.Lease lease) {
        long vanished = leases.vanishedWith(lease);
        return vanished > 1 && vanished * 100 > (long) maxLostPercent * leases.size()
                ? Optional.of(
                        "%d of %d nodes have vanished at once".formatted(vanished, leases.size()))
                : Optional.empty();
    }

    private Plan plan(String node, List<Workloads.Pod> pods, Set<String> unused) {
        List<Plan.Pod> moving =
                pods.stream()
                        .filter(Workloads.Pod::moves)
                        .map(pod ->
                                new Plan.Pod(
                                        pod.name().namespace(),
                                        pod.name().name(),
                                        pod.uid(),
                                        List.copyOf(pod.volumes())))
                        .toList();
        Stream<String> handles =
                Stream.concat(
                        unused.stream(), moving.stream().flatMap(pod -> pod.volumes().stream()));
        return new Plan(
                moving, handles.distinct().map(handle -> fencing.accessOf(node, handle)).toList());
    }

    private boolean isUnchanged(NodeLeases.Lease lease) {
        return api.get(Kind.LEASE.named(LEASE_NAMESPACE, lease.node()))
                .flatMap(NodeLeases.Lease::of)
                .equals(Optional.of(lease));
    }

    /** A plan is finished even if its node is back, because that may already be fenced. */
    private void advance(ObjectNode node) {
        String name = Metadata.name(node);
        Optional<Plan> plan = Plan.of(node);
        if (plan.isPresent()) {
            execute(name, plan.get());
        } else if (leases.isAlive(name) && !WorkloadReader.hasDetachedMounts(node)) {
            LostNode.unmark(node);
            api.update(Kind.NODE, node);
            LOG.info("node {} has returned, and may get pods again", name);
        }
    }

    private void execute(String node, Plan plan) {
        if (executing.add(node)) {
            plans.execute(() -> {
                attempt(() ->
                        problems.attempted(node, new PlanExecution(api, fencing).run(node, plan)));
                executing.remove(node);
            });
        }
    }

    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.CONFLICT) { // another process was faster
                LOG.warn("the check for lost nodes failed: {}", e.getMessage());
            }
        } catch (RuntimeException e) { // the periodic task must go on
            LOG.error("the check for lost nodes failed", e);
        }
    }
}
