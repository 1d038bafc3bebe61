package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Opens volumes and snapshots on their shards. All front ends share one instance, which limits the
 * number of simultaneous takeovers. Thread-safe; replies arrive on the volume's loop.
 */
public final class VolumeOpener {

    /** The maximum number of extents that are taken over at the same time. */
    private static final int EXTENTS_AT_ONCE = 160;

    /** Acquiring a lease costs about as much as taking over this many extents. */
    private static final int LEASE_WEIGHT = 4;

    private final MetadataClient metadata;
    private final Placements placements;
    private final AttachQueue attaching = new AttachQueue(EXTENTS_AT_ONCE, Duration.ofSeconds(1));

    public VolumeOpener(MetadataClient metadata, Placements placements) {
        this.metadata = metadata;
        this.placements = placements;
    }

    /**
     * Attaches a volume.
     *
     * @param publication the number of the client's publication; 0 for none
     */
    void attach(VolumeView view, long publication, Reply<AttachedVolume> client) {
        Reply<AttachedVolume> reply =
                Reply.then(
                        volume -> {
                            if (view.extents().stream()
                                    .noneMatch(row -> row.lossUntoldTo(publication))) {
                                volume.lossesReported(
                                        view.extents().stream()
                                                .mapToLong(ExtentRow::lossyActivations)
                                                .sum());
                            }
                            if (publication != 0) {
                                volume.onLossesTold(losses ->
                                        new LossDismissal(metadata, publication)
                                                .told(view.volume().id(), losses));
                            }
                            client.done(volume);
                        },
                        client);
        Shard shard = placements.of(view.volume().id());
        shard.execute(() -> {
            if (shard.leases().reaches(view.volume().id())) {
                shard.leases().attach(view, publication, reply); // no takeover, so no queueing
            } else {
                attaching.add(
                        weight(view),
                        reply,
                        inTurn ->
                                shard.execute(
                                        () -> shard.leases().attach(view, publication, inTurn)));
            }
        });
    }

    /** Opens a snapshot that is taken. */
    void open(VolumeView view, SnapshotRow snapshot, Reply<AttachedVolume> reply) {
        Shard shard = placements.of(view.volume().id());
        Consumer<SnapshotRow> open =
                complete -> {
                    AttachedVolume opened;
                    try {
                        opened = shard.open(view, complete);
                    } catch (StorageException e) {
                        reply.failed(e.code(), String.valueOf(e.getMessage()));
                        return;
                    }
                    reply.done(opened);
                };
        shard.execute(() -> shard.complete(snapshot, Reply.then(open, reply)));
    }

    /**
     * Returns the number of permits that an attachment takes in the attach queue. If the volume has
     * a live lease holder, no takeover is needed, so its extents are not counted. Otherwise their
     * count is capped, so that a large volume cannot take all permits.
     */
    private static int weight(VolumeView view) {
        return LEASE_WEIGHT
                + (view.hasLiveHolder() ? 0 : Math.min(EXTENTS_AT_ONCE / 4, view.extents().size()));
    }
}
