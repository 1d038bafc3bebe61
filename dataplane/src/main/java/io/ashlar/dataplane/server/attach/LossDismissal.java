package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records a volume's losses as reported to a publication, because its client was told or has ended
 * (protocol.md, "Reporting lost writes").
 *
 * @param publication the number of the client's publication; 0 for none
 */
record LossDismissal(MetadataClient client, long publication) {

    private static final Logger LOG = LoggerFactory.getLogger(LossDismissal.class);

    /** Each resync that completes meanwhile can make an attempt fail. */
    private static final int ATTEMPTS = 10;

    /** Call it on the volume's loop. It detaches the volume, and replies on another thread. */
    void run(AttachedVolume volume, Reply<ExportInfo> reply) {
        ExportInfo export = volume.info();
        Thread.startVirtualThread(() -> {
            try {
                if (!export.readOnly()) {
                    dismiss(client.volume(export.id().orElseThrow()));
                }
                reply.done(export);
            } catch (StorageException e) {
                reply.failed(e.code(), String.valueOf(e.getMessage()));
            } finally {
                volume.loop().execute(volume::detach);
            }
        });
    }

    /**
     * Records in the background that the client was told of this many losses. For a volume without
     * other publications, the coordinator does that.
     */
    void told(VolumeId volume, long losses) {
        Thread.startVirtualThread(() -> {
            try {
                VolumeView view = client.volume(volume);
                if (view.volume().publications().several()
                        && view.extents().stream().mapToLong(ExtentRow::lossyActivations).sum()
                                == losses) {
                    dismiss(view);
                }
            } catch (StorageException e) {
                LOG.warn(
                        "volume {}: a client may be told of its lost writes again: {}",
                        volume,
                        e.getMessage());
            }
        });
    }

    /**
     * A retry must not cover a later loss than those in this view, which the client may have
     * suffered.
     */
    private void dismiss(VolumeView seen) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            VolumeView now = client.volume(seen.volume().id());
            boolean shared = hasOtherWriter(now);
            long told = shared ? publication : 0;
            List<Command.MemberChange> changes = changes(seen, now, told);
            if (changes.isEmpty()) {
                return;
            }
            if (shared) {
                checkVersion(now);
            }
            var _ = client.submit(new Command.ChangeMembers(changes));
        }
        throw new StorageException(
                ErrorCode.UNAVAILABLE, "the volume's mirrors keep changing: try again");
    }

    private static List<Command.MemberChange> changes(VolumeView seen, VolumeView now, long told) {
        List<Command.MemberChange> changes = new ArrayList<>();
        for (ExtentRow lost : seen.extents()) {
            ExtentRow row = now.extents().get(lost.index());
            if (row.lossyActivations() == lost.lossyActivations() && row.lossUntoldTo(told)) {
                changes.add(
                        new Command.RecordLossTold(
                                row.id(),
                                now.volume().lease().epoch(),
                                row.setVersion(),
                                row.lossyActivations(),
                                told));
            }
        }
        return changes;
    }

    private boolean hasOtherWriter(VolumeView view) {
        return view.volume().publications().rows().stream()
                .anyMatch(other -> !other.readOnly() && other.number() != publication);
    }

    /** Before cluster version 0.4.0, the reports can only be ended for all publications. */
    private void checkVersion(VolumeView view) {
        if (publication == 0
                || !(client.ask(new Query.ShowVersions()) instanceof Answer.Versions leader)
                || !leader.clusterVersion().isAtLeast(ClusterVersion.V0_4_0)) {
            throw new StorageException(
                    ErrorCode.HELD,
                    "volume '%s' is also published to others, which may have lost writes"
                            .formatted(view.volume().name()));
        }
    }
}
