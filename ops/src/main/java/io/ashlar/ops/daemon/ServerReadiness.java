package io.ashlar.ops.daemon;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.metrics.Readiness;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The readiness of a registered server: the mirrors that were out of sync at the first probe have
 * caught up. A mirror does not count while it has no live server to copy from, so that servers
 * which start together cannot wait for each other. Once all have caught up, the server stays ready
 * and sends no more queries: an outage of the metadata group does not stop its I/O. Thread-safe.
 */
final class ServerReadiness implements Readiness {

    /** A probe gets the previous result if the metadata group takes longer than this. */
    private static final long WAIT_MILLIS = 500;

    private final ServerId server;
    private final MetadataClient metadata;

    /** The volumes that have not caught up yet; absent before the first answer. */
    private Optional<Set<String>> behind = Optional.empty();

    private volatile Optional<String> obstacle =
            Optional.of("waiting for the metadata group to report the state of the mirrors");
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    ServerReadiness(ServerId server, MetadataClient metadata) {
        this.server = server;
        this.metadata = metadata;
    }

    @Override
    public Optional<String> obstacle() {
        refresh().copy().completeOnTimeout(null, WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
        return obstacle;
    }

    /** Starts a check unless one is running, so that probes never pile up queries. */
    private synchronized CompletableFuture<Void> refresh() {
        if (running.isDone()) {
            running =
                    CompletableFuture.runAsync(
                            () -> obstacle = check(), Thread::startVirtualThread);
        }
        return running;
    }

    /** Queries the metadata group, and returns why the server is not ready. Not thread-safe. */
    Optional<String> check() {
        if (behind.filter(Set::isEmpty).isPresent()) {
            return Optional.empty();
        }
        try {
            Answer.MaintenanceStatus status =
                    metadata.ask(new Query.ShowMaintenance(server), Answer.MaintenanceStatus.class);
            if (!status.server().alive()) {
                return Optional.of("its session with the metadata group has expired");
            }
            Set<String> volumes = new LinkedHashSet<>(status.resyncing());
            behind.ifPresent(volumes::retainAll);
            behind = Optional.of(volumes);
            return volumes.stream()
                    .filter(this::canCatchUp)
                    .findFirst()
                    // The probes need no token, so they name no volume.
                    .map(_ -> "resyncing (volumes out of sync: " + volumes.size() + ")");
        } catch (StorageException e) {
            return Optional.of("cannot read the state of the mirrors: " + e.getMessage());
        }
    }

    private boolean canCatchUp(String volume) {
        Answer answer = metadata.ask(new Query.ShowVolume(volume));
        if (Rejections.is(answer, ErrorCode.NOT_FOUND)) {
            return true; // deleted meanwhile, or kept for its clones and resynced as usual
        }
        VolumeView view = Rejections.expect(answer, Answer.Volume.class).view();
        return view.extents().stream()
                .anyMatch(extent -> isBehind(view, extent) && hasSource(view, extent));
    }

    private boolean isBehind(VolumeView view, ExtentRow extent) {
        return extent.mirrors().stream()
                .filter(mirror -> !extent.current().contains(mirror))
                .anyMatch(mirror -> view.serverOf(mirror).id().equals(server));
    }

    private static boolean hasSource(VolumeView view, ExtentRow extent) {
        return extent.current().stream().anyMatch(mirror -> view.serverOf(mirror).alive());
    }
}
