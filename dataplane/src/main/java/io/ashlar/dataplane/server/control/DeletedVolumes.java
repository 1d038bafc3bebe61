package io.ashlar.dataplane.server.control;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Finds the volumes that this server has served and that no longer exist, and frees their state. A
 * pass over all known volumes starts only after something was removed in the cluster, and is spread
 * over many runs to spare the metadata leader. Runs on one thread.
 */
public final class DeletedVolumes {

    public static final Duration INTERVAL = Duration.ofSeconds(5);

    /** A run ends after this many volumes that still exist. */
    private static final int MAX_EXISTING = 4;

    private final MetadataClient client;
    private final List<Shard> shards;
    private final Placements placements;
    private final Notices.Topic ended;

    /** The rest of the current pass. The newest volumes are the most likely to be short-lived. */
    private final Queue<VolumeId> unchecked =
            new PriorityQueue<>(Comparator.comparingLong(VolumeId::value).reversed());

    public DeletedVolumes(
            MetadataClient client, List<Shard> shards, Placements placements, Notices notices) {
        this.client = client;
        this.shards = shards;
        this.placements = placements;
        this.ended = notices.topic(Notice::ended);
    }

    /** Checks the next volumes. */
    public void run() {
        if (unchecked.isEmpty()) {
            ended.ifChanged(this::beginPass);
        }
        for (int existing = 0; existing < MAX_EXISTING && !unchecked.isEmpty(); ) {
            VolumeId volume = unchecked.element();
            Answer answer = client.ask(new Query.ReadVolume(volume));
            if (answer instanceof Answer.Volume) {
                existing++;
            } else if (!removeIfMissing(placements, volume, answer)) {
                return;
            }
            unchecked.remove();
        }
    }

    private boolean beginPass() {
        for (Shard shard : shards) {
            unchecked.addAll(shard.call(shard.leases()::known));
        }
        return true;
    }

    /**
     * Frees a volume's state and returns true, if the answer to a read says that it does not exist.
     */
    static boolean removeIfMissing(Placements placements, VolumeId volume, Answer answer) {
        if (!Rejections.is(answer, ErrorCode.NOT_FOUND)) {
            return false;
        }
        Shard shard = placements.of(volume);
        shard.execute(() -> shard.leases().remove(volume));
        return true;
    }
}
