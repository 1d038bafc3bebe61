package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Protects a volume whose content a command is about to replace: it refuses while clients are
 * attached, and keeps the old content in a snapshot.
 */
public final class OverwriteGuard {
    private static final DateTimeFormatter STAMP =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss").withZone(ZoneOffset.UTC);

    /**
     * How long to wait for the volume's lease to end. It exceeds the time that a lease lasts after
     * the last client has left or the lease holder has died.
     */
    private static final Duration LEASE_END = Duration.ofSeconds(15);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(30);

    private final ClusterAccess cluster;
    private final String volume;
    private final VolumeId id;
    private final Consumer<String> warnings;

    /** Each step fails if another volume has taken the name of this one. */
    public OverwriteGuard(ClusterAccess cluster, VolumeRow volume, Consumer<String> warnings) {
        this.cluster = cluster;
        this.volume = volume.name();
        this.id = volume.id();
        this.warnings = warnings;
    }

    /**
     * Applies the safeguards that the policy selects.
     *
     * @param command the name of the calling command, which becomes part of the snapshot's name
     * @param checkSource validates the new content; it is not called if the volume has no data to
     *     lose
     * @return the snapshot, if one was taken
     */
    public Optional<SnapshotName> prepare(
            String command, OverwritePolicy options, Runnable checkSource) {
        requireUnpublished();
        if (!options.force()) {
            awaitUnused();
        }
        if (!new VolumeExports(cluster).hasData(volume)) {
            return Optional.empty();
        }
        checkSource.run();
        requireUnpublished(); // the check may have taken hours
        if (!options.force()) {
            awaitUnused();
        }
        return options.keepsSnapshot() ? Optional.of(keepSnapshot(command)) : Optional.empty();
    }

    /**
     * Refuses a published volume at once. Only its nodes can write to it, and a connected node
     * keeps the lease even while it is idle.
     */
    void requireUnpublished() {
        List<Publication> publications = view().volume().publications().rows();
        if (!publications.isEmpty()) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "volume '%s' is published to node '%s'; run 'ashlar volume unpublish' first"
                            .formatted(volume, publications.getFirst().node()));
        }
    }

    /** Takes the snapshot {@code until-COMMAND-TIME}. */
    SnapshotName keepSnapshot(String command) {
        String first = "until-" + command + "-" + STAMP.format(Instant.now());
        Set<String> taken =
                view().namedSnapshots().stream().map(SnapshotRow::name).collect(Collectors.toSet());
        String name = first;
        for (int number = 2; taken.contains(name); number++) {
            name = first + "-" + number;
        }
        SnapshotName saved = new SnapshotName(volume, name);
        cluster.withClient(
                metadata -> new SnapshotCreation(metadata, SNAPSHOT_TIMEOUT).run(List.of(saved)));
        return saved;
    }

    /**
     * Waits until no server holds the volume's lease, which shows that no client is attached. A
     * server also holds the lease while it resyncs a mirror, so the timeout is extended as long as
     * a resync runs without client I/O.
     *
     * @throws StorageException {@code IN_USE} if the lease is still held after the timeout
     */
    void awaitUnused() {
        long deadline = System.nanoTime() + LEASE_END.toNanos();
        for (Optional<Holder> holder = holder(); holder.isPresent(); holder = holder()) {
            if (System.nanoTime() - deadline > 0) {
                if (!isOnlyCopying()) {
                    throw new StorageException(
                            ErrorCode.IN_USE,
                            "server '%s' serves volume '%s': detach its clients, or add --force"
                                    .formatted(holder.get().server(), volume));
                }
                warnings.accept(
                        "waiting for the resync of volume '%s'; if no client is attached, --force does not wait"
                                .formatted(volume));
                deadline = System.nanoTime() + LEASE_END.toNanos();
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private boolean isOnlyCopying() {
        List<ServerReport.VolumeUse> uses =
                cluster
                        .ask(new Query.ListServers(true), Answer.Servers.class)
                        .reports()
                        .values()
                        .stream()
                        .flatMap(report -> report.volumes().stream())
                        .filter(use -> use.volume().equals(volume))
                        .toList();
        return uses.stream().anyMatch(use -> use.copiedBytes() > 0)
                && uses.stream().allMatch(use -> use.reads() + use.writes() == 0);
    }

    private Optional<Holder> holder() {
        return view().volume().lease().holder();
    }

    private VolumeView view() {
        return cluster.volume(volume, id);
    }

    /** Returns the exception for a command that failed after overwriting part of the volume. */
    public StorageException partial(Throwable cause, String done, Optional<SnapshotName> saved) {
        return PartialFailure.failure(
                cause,
                "volume '%s' is only partly %s: try again".formatted(volume, done)
                        + saved.map(name -> ", or revert to '" + name + "'").orElse(""));
    }
}
