package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.GroupRole;
import io.ashlar.metadata.model.replication.ReplicationStatus;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.ops.action.Answers;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.action.CoordinatorRefresh;
import io.ashlar.ops.report.ReplicationReport;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Changes the role of a replication group, and waits until the change has taken effect. */
public final class RoleChanges {
    private static final Duration POLL = Duration.ofMillis(200);

    private final ClusterAccess cluster;
    private final ReplicationGroups groups;
    private final String name;

    public RoleChanges(ClusterAccess cluster, String name) {
        this.cluster = cluster;
        this.groups = new ReplicationGroups(cluster);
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
        if (!accepted && group.row().state().role() != GroupRole.PRIMARY) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "the content of group '%s' here is %d s old, and a forced promotion gives up all later writes%s: add --accept-loss"
                            .formatted(
                                    name,
                                    group.row().lagMillis(group.nowMillis()) / 1000,
                                    group.view()
                                            .health()
                                            .defect()
                                            .map(why -> "; also, " + why)
                                            .orElse("")));
        }
    }

    /** Returns when clients can attach the volumes. */
    public ReplicationReport promote(boolean force, Duration timeout) {
        long startNanos = System.nanoTime();
        ReplicationGroups.Found group =
                request(force ? RoleChange.FORCE_PROMOTE : RoleChange.PROMOTE);
        while (group.row().state().role() == GroupRole.PROMOTING) {
            if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) > 0
                    || Thread.currentThread().isInterrupted()) {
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
            LockSupport.parkNanos(POLL.toNanos());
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
        return served(group);
    }

    private ReplicationReport served(ReplicationGroups.Found group) {
        group.row().volumes().stream()
                .map(groups::volume)
                .filter(VolumeView::hasLiveHolder)
                .forEach(view -> CoordinatorRefresh.await(cluster, view));
        return group.report();
    }
}
