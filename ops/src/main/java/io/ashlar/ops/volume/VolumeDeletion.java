package io.ashlar.ops.volume;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.cluster.Heartbeats;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Deletes a volume, retrying for a few seconds while it is in use. The retries let a script delete
 * a volume right after detaching it: a server keeps the volume's lease briefly after the last
 * client detaches, in case the client returns.
 */
public final class VolumeDeletion {

    /**
     * The number of attempts, which take about 3 s in total. A lease ends 1 s after its last client
     * has left.
     */
    private static final int ATTEMPTS = 30;

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final ClusterAccess cluster;
    private final Runnable pause;

    /** The TLS files are needed to release a hold in a registered store. */
    public VolumeDeletion(MetadataClient metadata, Supplier<Optional<TlsFiles>> tls) {
        this(metadata, tls, () -> LockSupport.parkNanos(RETRY_DELAY.toNanos()));
    }

    /** Lets tests replace the delay between attempts. */
    VolumeDeletion(MetadataClient metadata, Supplier<Optional<TlsFiles>> tls, Runnable pause) {
        this.cluster = ClusterAccess.over(metadata, tls);

        this.pause = pause;
    }

    /**
     * Deletes the volume. That ends its restore, if it has one, and releases the hold on the
     * backup, unless an undelete would bring back a partly restored volume.
     *
     * @throws StorageException {@code IN_USE} if clients stay attached
     */
    public Answer.Done run(DeleteVolume command, Consumer<String> warnings) {
        Optional<RewriteRow> restore = restoreOf(command.name());
        Answer.Done done =
                Heartbeats.outwait(() -> Rejections.expect(submit(command), Answer.Done.class));
        restore.filter(row -> !RestoreHolds.mayBeRecorded(cluster, row.id()))
                .ifPresent(row -> RestoreHolds.release(cluster, row.id(), row.source(), warnings));
        return done;
    }

    /**
     * Deletes a volume that an operation has created and no user has received. It is not kept for
     * the undelete period, unless the operation runs with a token that may not purge.
     */
    public static void discard(MetadataClient metadata, DeleteVolume command) {
        try {
            metadata.submit(command.permanently(), Answer.Done.class);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.DENIED) {
                throw e;
            }
            metadata.submit(command, Answer.Done.class);
        }
    }

    /** Whether a volume has delete protection. */
    public static boolean isProtected(MetadataClient metadata, VolumeId volume) {
        return VolumeSettings.parse(metadata.storedSettings(volume))
                .isSet(VolumeSetting.DELETE_PROTECTION);
    }

    private Optional<RewriteRow> restoreOf(String name) {

        List<RewriteRow> restores = RestoreHolds.recorded(cluster);
        Optional<VolumeId> volume =
                restores.isEmpty() ? Optional.empty() : cluster.findVolume(name).map(VolumeRow::id);
        return restores.stream()
                .filter(row -> volume.equals(Optional.of(row.volume())))
                .findFirst();
    }

    /** Retries while the volume is in use, and returns the last answer. */
    Answer submit(Command command) {
        Answer answer = cluster.submit(command);
        for (int i = 1; i < ATTEMPTS && Rejections.is(answer, ErrorCode.IN_USE); i++) {
            pause.run();
            answer = cluster.submit(command);
        }
        return answer;
    }
}
