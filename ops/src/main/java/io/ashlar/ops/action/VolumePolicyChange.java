package io.ashlar.ops.action;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.VolumeReport;
import java.util.function.UnaryOperator;

/** Changes a volume's mirror counts or I/O limits, and waits until its coordinator applies them. */
public final class VolumePolicyChange {

    private final MetadataClient metadata;
    private final String volume;

    public VolumePolicyChange(MetadataClient metadata, String volume) {
        this.metadata = metadata;
        this.volume = volume;
    }

    /** Applies {@code change} to the current policy. A concurrent change makes it fail. */
    public VolumeReport run(UnaryOperator<VolumePolicy> change) {
        VolumeRow row = Answers.volume(metadata.ask(new Query.ShowVolume(volume))).volume();
        Command command =
                new Command.ConfigureVolume(row.id(), row.policy(), change.apply(row.policy()));
        VolumeView changed = Answers.volume(metadata.submit(command));
        return VolumeReport.of(CoordinatorRefresh.await(metadata, changed));
    }
}
