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
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;

/**
 * Records a volume's losses as reported, after the only client that could write to it has ended
 * (protocol.md, "New clients").
 */
final class LossDismissal {

    /** Each resync that completes meanwhile can make an attempt fail. */
    private static final int ATTEMPTS = 10;

    private final MetadataClient client;
    private final long publication;

    /**
     * Prepares the request.
     *
     * @param publication the number of the client's publication; 0 for none
     */
    LossDismissal(MetadataClient client, long publication) {
        this.client = client;
        this.publication = publication;
    }

    /** Call it on the volume's loop. It detaches the volume, and replies on another thread. */
    void run(AttachedVolume volume, Reply<ExportInfo> reply) {
        ExportInfo export = volume.info();
        Thread.startVirtualThread(() -> {
            try {
                if (!export.readOnly()) {
                    dismiss(export.id().orElseThrow());
                }
                reply.done(export);
            } catch (StorageException e) {
                reply.failed(e.code(), String.valueOf(e.getMessage()));
            } finally {
                volume.loop().execute(volume::detach);
            }
        });
    }

    private void dismiss(VolumeId volume) {
        // A retry must not cover a later loss, which the new client may have suffered.
        List<ExtentRow> lost =
                read(volume).extents().stream().filter(ExtentRow::lossUntold).toList();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            VolumeView now = read(volume);
            List<Command.MemberChange> changes = changes(lost, now);
            if (changes.isEmpty()) {
                return;
            }
            checkOnlyWriter(now);
            var _ = client.submit(new Command.ChangeMembers(changes));
        }
        throw new StorageException(
                ErrorCode.UNAVAILABLE, "the volume's mirrors keep changing: try again");
    }

    private static List<Command.MemberChange> changes(List<ExtentRow> lost, VolumeView now) {
        return lost.stream()
                .filter(row -> now.extents().get(row.index()).lossesTold() < row.lossyActivations())
                .<Command.MemberChange>map(row ->
                        new Command.RecordLossTold(
                                row.id(),
                                now.volume().lease().epoch(),
                                now.extents().get(row.index()).setVersion(),
                                row.lossyActivations()))
                .toList();
    }

    private void checkOnlyWriter(VolumeView view) {
        for (var other : view.volume().publications().rows()) {
            if (!other.readOnly() && other.number() != publication) {
                throw new StorageException(
                        ErrorCode.HELD,
                        "volume '%s' is also published to '%s', which may have lost writes"
                                .formatted(view.volume().name(), other.node()));
            }
        }
    }

    private VolumeView read(VolumeId volume) {
        return switch (client.ask(new Query.ReadVolume(volume))) {
            case Answer.Volume found -> found.view();
            case Answer other -> throw VolumeLookup.failure(other);
        };
    }
}
