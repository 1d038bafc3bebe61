package io.ashlar.ops.action.volume;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.CoordinatorRefresh;
import io.ashlar.ops.cluster.MetadataRequests;

/** Grows a volume and waits until its coordinator serves the new size. */
public final class VolumeGrowth {

    private final MetadataClient metadata;
    private final String volume;

    public VolumeGrowth(MetadataClient metadata, String volume) {
        this.metadata = metadata;
        this.volume = volume;
    }

    /**
     * Grows the volume. If {@code reconnect} is set, it then closes the clients' connections, so
     * that they see the new size when they reconnect.
     */
    public VolumeView run(long sizeBytes, boolean reconnect) {
        VolumeId id = Answers.volume(metadata.ask(new Query.ShowVolume(volume))).volume().id();
        VolumeView grown = Answers.volume(metadata.submit(new Command.GrowVolume(id, sizeBytes)));
        VolumeView served = CoordinatorRefresh.await(MetadataRequests.over(metadata), grown);
        if (reconnect) {
            new ClientReconnect(metadata, volume).run();
        }
        return served;
    }
}
