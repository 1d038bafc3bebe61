package io.ashlar.ops.kubernetes.claim;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Polling;
import io.ashlar.grpc.CallFailure;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.ScheduleCalendars;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.kubernetes.claim.Kubernetes.Binding;
import io.ashlar.ops.kubernetes.claim.Kubernetes.Claim;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller's periodic task. It labels the volumes of existing claims, moves their backup
 * schedules to a new default store, reports failing backups as events of their claims, and discards
 * the restores of deleted claims. One thread runs it.
 */
public final class ClaimMonitor {

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** Kubernetes deletes an event after an hour, so a lasting failure is reported again. */
    private static final Duration REPEAT = Duration.ofMinutes(30);

    private static final Logger LOG = LoggerFactory.getLogger(ClaimMonitor.class);

    private record Warning(Claim claim, String message) {}

    private record Labelled(Binding binding, VolumeId volume, boolean movePending) {}

    private final ClusterCalls cluster;
    private final Kubernetes kubernetes;
    private final Restores restores;
    private final OperationLocks locks;
    private final Optional<BackupStoreAccess> store;
    private final InstantSource clock;

    /** The bindings with which this process has labelled volumes, by volume. */
    private final Map<String, Labelled> labelled = new HashMap<>();

    private final Map<Warning, Instant> reported = new HashMap<>();

    public ClaimMonitor(
            ClusterCalls cluster,
            Kubernetes kubernetes,
            Restores restores,
            OperationLocks locks,
            Optional<BackupStoreAccess> store,
            InstantSource clock) {
        this.cluster = cluster;
        this.kubernetes = kubernetes;
        this.restores = restores;
        this.locks = locks;
        this.store = store;
        this.clock = clock;
    }

    /** Checks the claims until the thread is interrupted. */
    public void repeat() {
        Polling.repeat(INTERVAL, this::check);
    }

    void check() {
        attempt(() -> {
            Map<String, Binding> bindings = kubernetes.bindings();
            labelled.keySet().retainAll(bindings.keySet());
            bindings.forEach(this::update);
            reportFailedBackups();
        });
        attempt(this::discardAbandonedRestores);
    }

    /**
     * A restarted provisioner has forgotten the calls that it began for deleted claims. A complete
     * volume is never deleted here, because an operator or another Kubernetes cluster may use it.
     */
    private void discardAbandonedRestores() {
        restores.unfinished()
                .forEach((volume, claim) -> attempt(() -> discardIfAbandoned(volume, claim)));
    }

    private void discardIfAbandoned(String volume, ClaimName claim) {
        if (kubernetes.claimOf(volume, claim).isEmpty()) {
            try (var _ = locks.lock(volume)) {
                restores.discard(volume);
            }
        }
    }

    private static void attempt(Runnable step) {
        try {
            step.run();
        } catch (StorageException | CallFailure e) {
            LOG.warn("the periodic check of claims failed: {}", e.getMessage());
        } catch (RuntimeException e) { // the periodic task must go on
            LOG.error("the periodic check of claims failed", e);
        }
    }

    private void update(String volume, Binding binding) {
        Labelled known = labelled.get(volume);
        if (known != null && known.binding().equals(binding) && !known.movePending()) {
            return;
        }
        Claim claim = binding.claim();
        Map<String, String> labels =
                binding.releasedAt()
                        .map(at -> Map.of(ClaimName.RELEASED_LABEL, at.toString()))
                        .orElseGet(() -> claim.name().labels(claim.storageClass()));
        Set<String> removed =
                binding.releasedAt().isPresent()
                        ? Set.of()
                        : Set.of(ClaimName.RELEASED_LABEL, Restores.CLAIM_LABEL);
        Command command = new Command.SetLabels(volume, labels, removed);
        try {
            VolumeRow row = cluster.submit(command, Answer.Volume.class).view().volume();
            boolean movePending = binding.releasedAt().isEmpty() && !followStore(row, claim);
            labelled.put(volume, new Labelled(binding, row.id(), movePending));
        } catch (StorageException e) {
            if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.INVALID) {
                throw e;
            }
            LOG.warn("cannot update the volume of claim '{}': {}", claim.name(), e.getMessage());
        }
    }

    /** Returns false if the volume's schedule could not be moved, and warns its claim. */
    private boolean followStore(VolumeRow volume, Claim claim) {
        try {
            store.ifPresent(current -> new VolumeSchedules(cluster).followStore(volume, current));
            return true;
        } catch (StorageException e) {
            String message = "cannot move the backup schedule to the new store: " + e.getMessage();
            attempt(() -> report(new Warning(claim, message), clock.instant()));
            return false;
        }
    }

    private void reportFailedBackups() {
        Instant now = clock.instant();
        reported.values().removeIf(at -> !now.isBefore(at.plus(REPEAT)));
        Map<VolumeId, Claim> claims = new HashMap<>();
        labelled.values().stream()
                .filter(each -> each.binding().releasedAt().isEmpty())
                .forEach(each -> claims.put(each.volume(), each.binding().claim()));
        Answer.Jobs jobs = cluster.ask(new Query.ListJobs(List.of()), Answer.Jobs.class);
        for (JobRow job : jobs.jobs()) {
            Optional<String> problem = problem(job, jobs);
            for (VolumeId volume : job.volumes()) {
                Claim claim = claims.get(volume);
                if (claim != null && problem.isPresent()) {
                    attempt(() -> report(new Warning(claim, problem.get()), now));
                }
            }
        }
    }

    private void report(Warning warning, Instant now) {
        if (!reported.containsKey(warning)) {
            kubernetes.warn(warning.claim(), "BackupFailed", warning.message());
            reported.put(warning, now);
        }
    }

    private boolean isDue(JobRow job, long now) {
        return job.state().requested()
                || ScheduleCalendars.read(cluster, List.of(job))
                        .settings(job)
                        .due(job.state().currentAsOf(), now);
    }

    private Optional<String> problem(JobRow job, Answer.Jobs all) {
        String store = job.task().store();
        if (!job.state().failure().isEmpty()) {
            String outcome =
                    job.state().failures() > 0 ? "failed, and is retried:" : "is stored, but";
            return Optional.of(
                    "the backup to %s %s %s".formatted(store, outcome, job.state().failure()));
        }
        return all.runners().isEmpty() && isDue(job, all.nowMillis())
                ? Optional.of("the backup to %s is due, but no runner is alive".formatted(store))
                : Optional.empty();
    }
}
