package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.CoordinatorRefresh;
import io.ashlar.ops.cluster.Wait;
import io.ashlar.ops.report.Warning;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Changes the role of a replication group, and waits until the change has taken effect. */
public final class RoleChanges {

    private final ClusterAccess cluster;
    private final ReplicationGroups groups;
    private final FailoverWarnings warnings;
    private final String name;

    public RoleChanges(ClusterAccess cluster, String name) {
        this.cluster = cluster;
        this.groups = new ReplicationGroups(cluster);
        this.warnings = new FailoverWarnings(cluster);
        this.name = name;
    }

    /** Returns when no client can write any more. */
    public ReplicationReport demote() {
        return served(request(RoleChange.DEMOTE));
    }

    /** Returns when no client can write any more. A runner then fetches the differences. */
    public ReplicationReport rejoin() {
        return served(request(RoleChange.REJOIN));
    }

    /** Submits a change without waiting. */
    public ReplicationGroups.Found request(RoleChange change) {
        cluster.submit(new Command.ChangeRole(name, change), Answer.Done.class);
        return groups.get(name);
    }

    /** Refuses a forced promotion, with what it would lose, unless the caller accepts that. */
    public void checkLoss(boolean accepted) {
        ReplicationGroups.Found group = groups.get(name);
        if (accepted || group.row().state().role() == GroupRole.PRIMARY) {
            return;
        }
        String defect = group.view().health().defect().map(why -> "; also, " + why).orElse("");
        String empty =
                warnings.emptyVolumes(group.view()).stream()
                        .map(warning -> "; " + warning.message())
                        .collect(Collectors.joining());
        long ageSeconds = group.row().lagMillis(group.nowMillis()) / 1000;
        throw new StorageException(
                ErrorCode.CONFLICT,
                "the content of group '%s' here is %d s old, and a forced promotion gives up all later writes%s: add --accept-loss"
                        .formatted(name, ageSeconds, defect + empty));
    }

    /** Returns when clients can attach the volumes. */
    public ReplicationReport promote(boolean force, Duration timeout) {
        return promote(force, new Wait(true, timeout));
    }

    /** Without a wait, the reported role may still be "promoting". */
    public ReplicationReport promote(boolean force, Wait wait) {
        return awaitPromotion(beginPromotion(force), wait);
    }

    /** A requested promotion, with what the replica lacked before it. */
    record Begun(boolean ofReplica, List<Warning> emptyVolumes) {}

    Begun beginPromotion(boolean force) {
        ReplicationView before = groups.get(name).view();
        List<Warning> empty = force ? warnings.emptyVolumes(before) : List.of();
        request(force ? RoleChange.FORCE_PROMOTE : RoleChange.PROMOTE);
        return new Begun(!before.state().role().offers(), empty);
    }

    ReplicationReport awaitPromotion(Begun begun, Wait wait) {
        ReplicationGroups.Found group = Answers.retryWhileUnavailable(() -> groups.get(name));
        while (group.row().state().role() == GroupRole.PROMOTING) {
            if (!wait.enabled()) {
                return group.report().with(begun.emptyVolumes);
            }
            if (!wait.tryPause() || Thread.currentThread().isInterrupted()) {
                String failure = group.row().status().failure();
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "the promotion of group '%s' continues (%s); 'ashlar replication demote' cancels it"
                                .formatted(
                                        name,
                                        failure.isEmpty()
                                                ? "it needs a runner, and time to copy"
                                                : failure));
            }
            group = Answers.retryWhileUnavailable(() -> groups.get(name));
        }
        if (group.row().state().role() != GroupRole.PRIMARY) {
            ReplicationStatus status = group.row().status();
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "group '%s' was not promoted: %s%s"
                            .formatted(
                                    name,
                                    status.failure().isEmpty()
                                            ? "the other cluster is not demoted, or the promotion was cancelled"
                                            : status.failure(),
                                    status.unreachable()
                                            ? "; if that cluster is lost, add --force"
                                            : ""));
        }
        ReplicationRow row = group.row();
        ReplicationReport report = served(group).with(begun.emptyVolumes);
        return begun.ofReplica
                ? report.with(Answers.retryWhileUnavailable(() -> warnings.settings(row)))
                        .with(remainingPoints(row))
                : report;
    }

    private List<Warning> remainingPoints(ReplicationRow row) {
        return cluster.volume(row.volumes().getFirst()).namedSnapshots().stream()
                .filter(snapshot ->
                        row.state()
                                .base()
                                .filter(base -> base.local().point() == snapshot.id().value())
                                .isPresent())
                .map(_ ->
                        new Warning(
                                "points-remain",
                                name,
                                "the points of group '%s' remain as snapshots: delete them when you no longer need them"
                                        .formatted(name)))
                .toList();
    }

    private ReplicationReport served(ReplicationGroups.Found group) {
        group.row().volumes().stream()
                .map(cluster::volume)
                .filter(VolumeView::hasLiveHolder)
                .forEach(view -> CoordinatorRefresh.await(cluster, view));
        return group.report();
    }
}
