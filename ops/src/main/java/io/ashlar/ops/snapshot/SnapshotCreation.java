package io.ashlar.ops.snapshot;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.AbridgedViews;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.EventsReport;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;

/**
 * Takes snapshots of one or more volumes, all or none. It records the request in the metadata
 * group, and polls until the volumes' coordinators have taken the snapshots. On failure or timeout
 * it deletes the snapshots again. If a coordinator aborts a group of snapshots, because another was
 * briefly slow, the whole group is requested again.
 */
public final class SnapshotCreation {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** Each attempt at a group of snapshots may pause the volumes' writes for 0.5 s. */
    private static final int GROUP_ATTEMPTS = 3;

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** How many events to search for the reason why a snapshot has just failed. */
    private static final int RECENT_EVENTS = 50;

    private final MetadataClient metadata;
    private final Polling polling = new Polling();
    private final Duration timeout;
    private final Set<Long> withFreeze = new HashSet<>();

    public SnapshotCreation(MetadataClient metadata, Duration timeout) {
        this.metadata = metadata;
        this.timeout = timeout;
    }

    /** A coordinator has aborted the snapshots. */
    private static final class AbortedException extends Exception {
        AbortedException(String message) {
            super(message);
        }
    }

    /**
     * Requests the snapshots, and reports them as planned. An aborted group is not requested again.
     */
    public SnapshotsReport start(List<SnapshotName> names) {
        return report(names, plan(names));
    }

    public SnapshotsReport run(List<SnapshotName> names) {
        for (int attempt = 1; ; attempt++) {
            List<SnapshotRow> planned = plan(names);
            try {
                return awaitTaken(names, planned);
            } catch (AbortedException e) {
                // The metadata group has cancelled all snapshots of this attempt.
                if (names.size() == 1 || attempt == GROUP_ATTEMPTS || !pause(RETRY_INTERVAL)) {
                    throw rolledBack(ErrorCode.UNAVAILABLE, e, names, planned);
                }
            } catch (StorageException e) {
                throw rolledBack(e.code(), e, names, planned);
            }
        }
    }

    /**
     * Takes snapshots for a request with an idempotency key. It never deletes them, because a
     * repetition of the request may have reported them as taken.
     */
    public SnapshotsReport runRepeatable(List<SnapshotName> names) {
        try {
            return awaitTaken(names, planAgain(names));
        } catch (AbortedException e) {
            throw new StorageException(
                    ErrorCode.CONFLICT, e.getMessage() + "; try again with a new key", e);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            throw new StorageException(
                    e.code(),
                    e.getMessage() + "; it may still be taken: repeat the request with its key",
                    e);
        }
    }

    /** The metadata group refuses the repetition of a request whose snapshots were aborted. */
    private List<SnapshotRow> planAgain(List<SnapshotName> names) throws AbortedException {
        try {
            return plan(names);
        } catch (StorageException e) {
            Optional<String> failure =
                    e.code() == ErrorCode.CONFLICT
                            ? recent(NewsKind.SNAPSHOT_FAILED, names)
                            : Optional.empty();
            throw new AbortedException(e.getMessage() + ": " + failure.orElseThrow(() -> e));
        }
    }

    /** Rolls an attempt back, and returns its failure with the outcome of that. */
    private StorageException rolledBack(
            ErrorCode code, Exception cause, List<SnapshotName> names, List<SnapshotRow> planned) {
        return new StorageException(
                code, cause.getMessage() + "; " + rollBack(names, planned), cause);
    }

    private List<SnapshotRow> plan(List<SnapshotName> names) {
        // All retries use one request id, so the snapshots are planned only once.
        Command command =
                new Command.PlanSnapshots(
                        UUID.randomUUID(),
                        names.stream()
                                .map(n -> new Command.WantedSnapshot(n.volume(), n.snapshot()))
                                .toList(),
                        System.currentTimeMillis(),
                        true);
        Answer answer = metadata.submit(command);
        // A new leader refuses until all servers have reported their feature levels.
        while (Rejections.is(answer, ErrorCode.UNAVAILABLE) && pause(POLL_INTERVAL)) {
            answer = metadata.submit(command);
        }
        List<SnapshotRow> planned = Rejections.expect(answer, Answer.Snapshots.class).snapshots();
        planned.stream()
                .filter(row -> row.consistency() == Consistency.REQUESTED)
                .forEach(row -> withFreeze.add(row.id().value()));
        return planned;
    }

    /** Sleeps, and returns false if the deadline has passed. */
    private boolean pause(Duration interval) {
        LockSupport.parkNanos(interval.toNanos());
        return !polling.exceeds(timeout);
    }

    private SnapshotsReport awaitTaken(List<SnapshotName> names, List<SnapshotRow> planned)
            throws AbortedException {
        List<SnapshotRow> taken = new ArrayList<>();
        for (int i = 0; i < planned.size(); i++) {
            taken.add(awaitTaken(names, names.get(i), planned.get(i)));
        }
        return report(names, taken);
    }

    private static SnapshotsReport report(List<SnapshotName> names, List<SnapshotRow> rows) {
        Map<VolumeId, String> volumes = new HashMap<>();
        for (int i = 0; i < rows.size(); i++) {
            volumes.put(rows.get(i).volume(), names.get(i).volume());
        }
        return SnapshotsReport.of(volumes, rows, Instant.now());
    }

    private SnapshotRow awaitTaken(List<SnapshotName> names, SnapshotName name, SnapshotRow planned)
            throws AbortedException {
        while (true) {
            Optional<SnapshotRow> found =
                    AbridgedViews.reread(planned, metadata::ask).filter(row -> !row.deleted());
            if (found.isEmpty()) {
                var _ = metadata.volume(planned.volume()); // throws if the whole volume was deleted

                throw new AbortedException(abortReason(names, name));
            }
            SnapshotRow now = found.get();
            if (now.taken()) {
                return awaitThaw(now);
            }
            if (!pause(POLL_INTERVAL)) {
                throw new StorageException(
                        ErrorCode.UNAVAILABLE,
                        "snapshot '%s' was not taken within %d s: %s"
                                .formatted(name, timeout.toSeconds(), likelyCause(now)));
            }
        }
    }

    /** Only then is its consistency known. A snapshot whose owner does not report is still good. */
    private SnapshotRow awaitThaw(SnapshotRow taken) {
        return taken.consistency() != Consistency.FROZEN
                ? taken
                : Polling.until(
                        Consistency.REPORT_TIMEOUT,
                        () -> AbridgedViews.reread(taken, metadata::ask).orElse(taken),
                        row -> row.consistency() != Consistency.FROZEN);
    }

    /**
     * Says why snapshots of the last run are only crash-consistent, where their freezes have
     * failed.
     */
    public List<String> failedFreezes(SnapshotsReport taken) {
        return taken.snapshots().stream()
                .filter(one ->
                        withFreeze.contains(one.id())
                                && one.consistency().equals(Consistency.CRASH.text()))
                .flatMap(one ->
                        recent(
                                NewsKind.FREEZE_FAILED,
                                List.of(new SnapshotName(one.volume(), one.name())))
                                .stream())
                .toList();
    }

    private Optional<String> recent(NewsKind kind, List<SnapshotName> names) {
        return metadata.ask(new Query.ReadNews(-RECENT_EVENTS, RECENT_EVENTS))
                        instanceof Answer.News events
                ? events.rows().reversed().stream()
                        .filter(row ->
                                row.kind() == kind
                                        && names.contains(
                                                new SnapshotName(row.volume(), row.other())))
                        .findFirst()
                        .map(EventsReport::message)
                : Optional.empty();
    }

    /**
     * Explains why a requested snapshot has disappeared. If one snapshot of a group fails, all of
     * them are cancelled.
     *
     * @throws StorageException {@code CONFLICT} if no coordinator has aborted it
     */
    private String abortReason(List<SnapshotName> names, SnapshotName name) {
        return recent(NewsKind.SNAPSHOT_FAILED, names)
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.CONFLICT,
                                "snapshot '" + name + "' was deleted meanwhile"));
    }

    private String likelyCause(SnapshotRow snapshot) {
        VolumeView view = metadata.volume(snapshot.volume());
        return snapshot.group()
                .flatMap(group -> slowest(group.first()))
                .filter(row -> !row.volume().equals(snapshot.volume()))
                .map(row -> metadata.ask(new Query.ReadVolume(row.volume())))
                .filter(Answer.Volume.class::isInstance)
                .map(shown -> ((Answer.Volume) shown).view())
                .map(other ->
                        "it waits for volume '%s'; %s"
                                .formatted(other.volume().name(), likelyCause(other)))
                .orElseGet(() -> likelyCause(view));
    }

    /**
     * Returns the snapshot that has made the least progress among those that were requested
     * together.
     */
    private Optional<SnapshotRow> slowest(SnapshotId group) {
        Query query = new Query.AwaitSnapshots(group, SnapshotGroup.Stage.PLANNED);
        return metadata.ask(query) instanceof Answer.Snapshots found
                ? found.snapshots().stream()
                        .min(Comparator.comparing(row -> row.group().orElseThrow().stage()))
                : Optional.empty();
    }

    private static String likelyCause(VolumeView view) {
        return view.volume()
                .lease()
                .holder()
                .map(h ->
                        "check that its coordinator, server '%s', is healthy and that no device is full"
                                .formatted(h.server()))
                .orElseGet(() ->
                        "no server coordinates the volume, see 'ashlar explain %s'"
                                .formatted(view.volume().name()));
    }

    /** Deletes the planned snapshots, and describes the outcome for the error message. */
    private String rollBack(List<SnapshotName> names, List<SnapshotRow> planned) {
        try {
            for (int i = 0; i < planned.size(); i++) {
                rollBack(names.get(i), planned.get(i));
            }
            return "none is kept";
        } catch (StorageException e) {
            return "the metadata group then stopped answering: check 'ashlar snapshot " + "list'";
        }
    }

    /**
     * Deletes one requested snapshot. It checks the id first, so as not to delete a newer snapshot
     * with the same name.
     */
    private void rollBack(SnapshotName name, SnapshotRow planned) {
        if (metadata.ask(new Query.ReadVolume(planned.volume())) instanceof Answer.Volume shown
                && shown.view().namedSnapshots().stream()
                        .anyMatch(s -> s.id().equals(planned.id()))) {
            metadata.submit(new Command.DeleteSnapshot(name.volume(), name.snapshot()));
        }
    }
}
