package io.ashlar.dataplane.server.device;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.shard.Shard;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;

/**
 * Passes the bad blocks that a scrub found to the volume's coordinator, which repairs them. If the
 * volume has no coordinator, this server starts one. The scrub reports bad blocks repeatedly, so
 * the new coordinator learns of them from the next report. Calls block the scrub's thread.
 */
public class ScrubReports {

    private final MetadataClient client;
    private final Placements placements;

    public ScrubReports(MetadataClient client, Placements placements) {
        this.client = client;
        this.placements = placements;
    }

    void bad(MirrorId mirror, VolumeId volume, StoreAnswer.Corrupt found) {
        Shard shard = placements.of(volume);
        boolean heard = shard.call(() -> shard.mirrors().scrubbed(mirror, found));
        if (client.ask(new Query.ReadVolume(volume)) instanceof Answer.Volume v) {
            // A mirror may still have a session with a coordinator that is gone, so also check that
            // the volume has a lease holder.
            if (!heard || v.view().volume().lease().holder().isEmpty()) {
                shard.execute(() -> shard.volume(v.view()).care());
            }
        }
    }
}
