package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteProgress.Phase;
import io.ashlar.metadata.model.RewriteProgress.Undo;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.store.ExtentBytes;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.FreeSpace;
import io.ashlar.ops.cluster.Heartbeats;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * One attempt at a rewrite, as the mapping tables record it. It sends heartbeats until it is
 * closed. Thread-safe.
 */
final class RewriteAttempt implements AutoCloseable {

    private static final int MAX_FAILURE = 500;

    /** Servers of release 0.3.0 confirm no reservation. They learn of it within 2 s. */
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(10);

    private final ClusterAccess cluster;
    private final VolumeRow volume;
    private final RewriteRow row;
    private final long publication;
    private final Heartbeats heartbeats;

    /**
     * The state that the group has accepted. Reports are sent under this object's lock, so that
     * none overtakes another.
     */
    private RewriteProgress accepted;

    private long version;
    private volatile boolean confirmed;
    private volatile Optional<RewriteProgress.Checkpoint> checkpoint;
    private volatile ExtentBytes written;

    private RewriteAttempt(
            ClusterAccess cluster, VolumeRow volume, RewriteRow row, long publication) {
        this.cluster = cluster;
        this.volume = volume;
        this.row = row;
        this.publication = publication;
        this.accepted = row.progress();
        this.checkpoint = accepted.checkpoint();
        this.written = new ExtentBytes(volume, accepted.written());
        this.heartbeats = new Heartbeats(cluster, this::report);
    }

    /**
     * Starts an attempt.
     *
     * @param volume the volume as the caller has read it. The attempt is refused if another has
     *     started or ended since
     * @param takeOver whether to take over from an attempt that still runs
     */
    static RewriteAttempt start(
            ClusterAccess cluster, VolumeRow volume, RewriteRow wanted, boolean takeOver) {
        long changes = volume.publications().changes();
        Command command = new Command.StartRewrite(wanted, changes, takeOver);
        RewriteRow row;
        try {
            row =
                    Heartbeats.outwait(() ->
                                    Answers.retryWhileUnavailable(
                                            () -> cluster.submit(command, Answer.Rewrites.class)))
                            .rows()
                            .getFirst();
        } catch (StorageException e) {
            throw e.code() != ErrorCode.WRONG_VERSION
                    ? e
                    : new StorageException(
                            e.code(),
                            "the %s of volume '%s' has not begun, because it cannot be recorded (%s): start or upgrade them, and try again"
                                    .formatted(
                                            wanted.source().kind().word(),
                                            volume.name(),
                                            e.getMessage()),
                            e);
        }
        // The volume may have grown before the start. From now on it cannot.
        VolumeRow now = Answers.retryWhileUnavailable(() -> cluster.volume(volume.id())).volume();
        return new RewriteAttempt(cluster, now, row, changes + 1);
    }

    VolumeRow volume() {
        return volume;
    }

    /** The row at the start of this attempt. */
    RewriteRow row() {
        return row;
    }

    /** The export name under which only this attempt can attach the volume. */
    String exportName() {
        return new PublishedName(volume.name(), publication).toString();
    }

    /** The bytes that are stored and that no snapshot shares. Heartbeats report them. */
    ExtentBytes written() {
        return written;
    }

    synchronized ExtentBytes reserved() {
        return new ExtentBytes(volume, accepted.reserved());
    }

    /** Sets the checkpoint of the following reports. */
    void setCheckpoint(Optional<RewriteProgress.Checkpoint> flushed) {
        checkpoint = flushed;
    }

    void setWritten(ExtentBytes bytes) {
        written = bytes;
    }

    /**
     * Reserves space, and records that writing begins.
     *
     * @param freed the part of {@code needed} that the rewrite frees by replacing data
     * @throws StorageException {@code NO_SPACE} if a device has no room
     */
    synchronized void begin(Undo undo, ExtentBytes needed, ExtentBytes freed) {
        List<Long> required = needed.minus(freed).toList();
        // The second check sees the reservation of a rewrite that passed its first at the same
        // time.
        for (Phase phase : List.of(accepted.phase(), Phase.WRITING)) {
            change(
                    new RewriteProgress(
                            ++version,
                            phase,
                            undo,
                            needed.toList(),
                            freed.toList(),
                            "",
                            Optional.empty()),
                    required);
            written = freed;
        }
    }

    /** Waits until each live server with a mirror of the volume reports that it keeps the space. */
    void awaitReservation() {
        Polling polling = new Polling();
        while (!confirmed
                && !Answers.retryWhileUnavailable(this::isReservationKept)
                && !polling.exceeds(CONFIRMATION_TIMEOUT)) {
            cluster.checkNotCancelled();
            polling.pause();
        }
        confirmed = true;
    }

    private boolean isReservationKept() {
        VolumeView view = cluster.volume(volume.id());
        List<Long> sizes = reserved().toList();
        Map<MirrorId, Long> wanted = new HashMap<>();
        view.extents().stream()
                .filter(extent -> sizes.get(extent.index()) > 0)
                .forEach(extent ->
                        extent.mirrors()
                                .forEach(mirror -> wanted.put(mirror, sizes.get(extent.index()))));
        Set<DeviceId> devices =
                view.locations().entrySet().stream()
                        .filter(at -> wanted.containsKey(at.getKey()))
                        .map(at -> at.getValue().device())
                        .collect(Collectors.toSet());
        // A server learns of all reservations of a volume at once.
        return new FreeSpace(cluster, devices::contains)
                .reports().stream()
                        .allMatch(report ->
                                report.load().demand().reserved().stream()
                                        .anyMatch(kept ->
                                                wanted.getOrDefault(kept.mirror(), -1L)
                                                        == kept.totalBytes()));
    }

    /** Records a phase, and keeps the reservation of an earlier attempt. */
    synchronized void resume(Phase phase) {
        change(current(phase, ""), List.of());
    }

    /** Reports the written bytes at once. */
    synchronized void reportNow() {
        resume(accepted.phase());
    }

    private void change(RewriteProgress next, List<Long> required) {
        Answers.retryWhileUnavailable(() -> send(cluster, next, required));
    }

    private synchronized void report(MetadataClient metadata) {
        send(metadata, current(accepted.phase(), accepted.failure()), List.of());
    }

    private RewriteProgress current(Phase phase, String failure) {
        List<Long> reserved = accepted.reserved();
        // Read first, so that the written bytes include all that it covers.
        Optional<RewriteProgress.Checkpoint> flushed = checkpoint;
        return new RewriteProgress(
                ++version,
                phase,
                accepted.undo(),
                reserved,
                written.toList().subList(0, reserved.size()),
                failure,
                flushed);
    }

    private RewriteProgress send(
            MetadataClient metadata, RewriteProgress next, List<Long> required) {
        metadata.submit(
                new Command.UpdateRewrite(volume.id(), row.attempt(), next, required),
                Answer.Done.class);
        accepted = next;
        return next;
    }

    /**
     * Records why this attempt stops, so that the next one need not wait for its heartbeats to time
     * out.
     *
     * @return the refusal if another command has taken the rewrite over
     */
    Optional<StorageException> stop(String reason) {
        close();
        try {
            synchronized (this) {
                send(
                        cluster,
                        current(
                                accepted.phase(),
                                Utf8.oneLine(reason.isBlank() ? "it failed" : reason, MAX_FAILURE)),
                        List.of());
            }
            return Optional.empty();
        } catch (StorageException e) {
            return Optional.of(e).filter(_ -> e.code() == ErrorCode.FENCED);
        }
    }

    /** Ends the rewrite. The caller must have flushed its writes. */
    void end(RewriteRow.End end) {
        Answers.retryWhileUnavailable(() ->
                cluster.submit(
                        new Command.EndRewrite(volume.id(), row.attempt(), end),
                        Answer.Done.class));
        close();
    }

    @Override
    public void close() {
        heartbeats.close();
    }
}
