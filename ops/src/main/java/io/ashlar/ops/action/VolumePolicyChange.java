package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.report.VolumeReport;
import java.util.function.UnaryOperator;

/** Changes a volume's policy, and waits until its coordinator applies them. */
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
        VolumePolicy next = change.apply(row.policy());
        VolumeView changed =
                Answers.volume(
                        metadata.submit(new Command.ConfigureVolume(row.id(), row.policy(), next)));
        VolumePolicy stored = changed.volume().policy();
        if (!stored.sameMirrorRules(next)) {
            // An earlier version has applied only the settings that it knows, so undo those.
            Answers.volume(
                    metadata.submit(new Command.ConfigureVolume(row.id(), stored, row.policy())));
            throw rulesIgnored();
        }
        return VolumeReport.of(CoordinatorRefresh.await(MetadataRequests.over(metadata), changed));
    }

    static StorageException rulesIgnored() {
        return new StorageException(
                ErrorCode.WRONG_VERSION,
                "the metadata group runs a version without device classes, strict zones and a minimum number of copies: upgrade it");
    }
}
