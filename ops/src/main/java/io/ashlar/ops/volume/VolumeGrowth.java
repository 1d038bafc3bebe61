package io.ashlar.ops.volume;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.CoordinatorRefresh;

/** Grows a volume and waits until its coordinator serves the new size. */
public record VolumeGrowth(MetadataClient metadata, String volume) {

    /**
     * Grows the volume. If {@code reconnect} is set, it then closes the clients' connections, so
     * that they see the new size when they reconnect.
     */
    public VolumeView run(long sizeBytes, boolean reconnect) {
        VolumeId id = metadata.volume(volume).volume().id();
        VolumeView grown =
                metadata.submit(new Command.GrowVolume(id, sizeBytes), Answer.Volume.class).view();
        VolumeView served = CoordinatorRefresh.await(metadata, grown);
        if (reconnect) {
            new ClientReconnect(metadata, volume).run();
        }
        return served;
    }
}
