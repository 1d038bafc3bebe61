package io.ashlar.ops.cli;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.VolumeReport;

/** Grows a volume and waits until its coordinator serves the new bytes. */
final class VolumeGrowth {

    private final MetadataClient metadata;
    private final String volume;

    VolumeGrowth(MetadataClient metadata, String volume) {
        this.metadata = metadata;
        this.volume = volume;
    }

    VolumeReport run(long sizeBytes) {
        VolumeId id = CoordinatorRefresh.view(metadata.ask(new Query.ShowVolume(volume))).volume().id();
        VolumeView grown = CoordinatorRefresh.view(metadata.submit(new Command.GrowVolume(id, sizeBytes)));
        return VolumeReport.of(CoordinatorRefresh.await(metadata, grown));
    }
}
