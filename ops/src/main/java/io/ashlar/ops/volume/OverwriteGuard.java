package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.RewriteSource;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.PartialFailure;
import io.ashlar.ops.snapshot.VolumeExports;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks a volume before its rewrite starts: no client may use it, and its data is replaced only by
 * content that can be read. Each step fails if another volume has taken its name.
 */
record OverwriteGuard(ClusterAccess cluster, VolumeRow volume, Consumer<String> warnings) {

    /**
     * How long to wait for the volume's lease to end. It exceeds the time that a lease lasts after
     * the last client has left or the lease holder has died.
     */
    private static final Duration LEASE_END = Duration.ofSeconds(15);

    /**
     * Runs the checks, and returns the volume's state after them.
     *
     * @param force whether to disconnect attached clients, instead of waiting for them to detach
     */
    VolumeView prepare(RewriteContent content, boolean force) {
        requireUnused(force);
        if (content.source().kind() != RewriteSource.Kind.REVERT && mayHaveData()) {
            check(content);
        }
        return requireUnused(force); // the check may have taken hours
    }

    /** A server would refuse this machine while a client on another one is attached. */
    private boolean mayHaveData() {
        return view().hasLiveHolder() || new VolumeExports(cluster).hasData(volume.name());
    }

    /** Reads all of the new content. */
    void check(RewriteContent content) {
        try {
            content.check();
        } catch (StorageException e) {
            throw PartialFailure.failure(e, "volume '%s' is unchanged".formatted(volume.name()));
        }
    }

    private VolumeView requireUnused(boolean force) {
        requireUnpublished(view());
        if (!force) {
            awaitUnused(LEASE_END);
        }
        return requireUnpublished(view());
    }

    /**
     * Refuses a published volume at once. Only its nodes can write to it, and a connected node
     * keeps the lease even while it is idle.
     */
    private VolumeView requireUnpublished(VolumeView view) {
        Optional<String> obstacle =
                RewriteRow.refusal(view.volume())
                        .or(() -> view.volume().publications().obstacle(volume.name()));
        if (obstacle.isPresent()) {
            throw new StorageException(ErrorCode.IN_USE, obstacle.get());
        }
        return view;
    }

    /**
     * Waits until no server holds the volume's lease, which shows that no client is attached. A
     * server also holds the lease while it resyncs a mirror, so the timeout is extended as long as
     * a resync runs without client I/O.
     *
     * @throws StorageException {@code IN_USE} if the lease is still held after the timeout
     */
    void awaitUnused(Duration timeout) {
        boolean canForce = cluster.hasCommandLineOptions();
        Polling polling = Polling.quick();
        for (Optional<Holder> holder = holder(); holder.isPresent(); holder = holder()) {
            if (polling.exceeds(timeout)) {
                if (!isOnlyCopying()) {
                    throw new StorageException(
                            ErrorCode.IN_USE,
                            "server '%s' serves volume '%s': detach its clients%s"
                                    .formatted(
                                            holder.get().server(),
                                            volume.name(),
                                            canForce ? ", or add --force" : ""));
                }
                warnings.accept(
                        "waiting for the resync of volume '%s'%s"
                                .formatted(
                                        volume.name(),
                                        canForce
                                                ? "; if no client is attached, --force does not wait"
                                                : ""));
                polling = Polling.quick();
            }
            polling.pause();
        }
    }

    private boolean isOnlyCopying() {
        List<ServerReport.VolumeUse> uses =
                cluster.serverDetails().reports().values().stream()
                        .flatMap(report -> report.volumes().stream())
                        .filter(use -> use.volume().equals(volume.name()))
                        .toList();
        return uses.stream().anyMatch(use -> use.copiedBytes() > 0)
                && uses.stream().allMatch(use -> use.reads() + use.writes() == 0);
    }

    private Optional<Holder> holder() {
        return view().volume().lease().holder();
    }

    private VolumeView view() {
        return cluster.volume(volume.name(), volume.id());
    }
}
