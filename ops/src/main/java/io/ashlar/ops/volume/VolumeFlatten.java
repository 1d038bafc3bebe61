package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.Progress;
import java.time.Duration;
import java.util.Optional;

/** Makes a clone independent of its parent snapshot. */
public record VolumeFlatten(MetadataClient metadata, String name) {

    /** Requests the copy, which runs in the cluster, and returns the volume's rows. */
    public VolumeView start() {
        VolumeId id = metadata.volume(name).volume().id();
        metadata.submit(new Command.FlattenVolume(id), Answer.Done.class);
        return read(id);
    }

    /**
     * Requests the copy, and waits until the volume has no parent.
     *
     * @throws StorageException {@code UNAVAILABLE} after the timeout, or if the copy stalls; {@code
     *     NOT_FOUND} if the volume is deleted meanwhile; {@code CORRUPT} if a block is unreadable
     */
    public VolumeView run(Optional<Duration> timeout, Progress progress) {
        Polling polling = new Polling();
        VolumeView view = start();
        long total = 0;
        boolean waited = false;
        try {
            while (view.volume().origin().isPresent()) {
                Answer.Servers servers = metadata.serverDetails();
                new BlockedCopies(metadata, servers).checkVolume(view);
                long left = leftBytes(servers);
                total = Math.max(total, left);
                Optional<String> noSpace = spaceWait(servers, view);
                if (noSpace.isPresent() && !waited) {
                    progress.waits(noSpace.get());
                }
                waited = noSpace.isPresent();
                if (left > 0 && !waited) {
                    progress.show(1 - (double) left / total, total);
                }
                if (timeout.filter(polling::exceeds).isPresent()) {
                    throw timedOut(view, timeout.get(), noSpace);
                }
                polling.pause();
                view = read(view.volume().id());
            }
            if (total > 0) {
                progress.show(1, total);
            }
            return view;
        } finally {
            progress.end();
        }
    }

    private VolumeView read(VolumeId id) {
        VolumeView view = metadata.volume(id);
        if (!view.volume().live()) { // its row names no parent either
            throw new StorageException(ErrorCode.NOT_FOUND, "volume '" + name + "' was deleted");
        }
        return view;
    }

    /** The bytes that the coordinator has yet to copy; 0 until it has counted and reported them. */
    private long leftBytes(Answer.Servers servers) {
        return servers.reports().values().stream()
                .flatMap(report -> report.volumes().stream())
                .filter(use -> use.volume().equals(name))
                .mapToLong(ServerReport.VolumeUse::leftBytes)
                .sum();
    }

    /** Returns the leader's reason if a copy of this volume waits for space. */
    private static Optional<String> spaceWait(Answer.Servers servers, VolumeView view) {
        return servers.problems().stream()
                .filter(problem -> problem.is(ProblemKind.WAITS_FOR_SPACE))
                .filter(problem -> problem.subject().equals(view.volume().name()))
                .map(Problem::message)
                .findFirst();
    }

    private StorageException timedOut(VolumeView view, Duration timeout, Optional<String> noSpace) {
        boolean inSync =
                view.extents().stream()
                        .allMatch(extent -> extent.inSync().containsAll(extent.mirrors()));
        String continues =
                "the copy continues in the background"
                        + (inSync ? "" : ", but cannot finish until all its mirrors are in sync");
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "volume '%s' is not flattened after %d s; %s"
                        .formatted(name, timeout.toSeconds(), noSpace.orElse(continues)));
    }
}
