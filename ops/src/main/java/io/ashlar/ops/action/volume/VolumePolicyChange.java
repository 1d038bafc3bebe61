package io.ashlar.ops.action.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.CoordinatorRefresh;
import io.ashlar.ops.cluster.MetadataRequests;
import java.util.function.UnaryOperator;

/** Changes a volume's policy, and waits until its coordinator applies them. */
public final class VolumePolicyChange {

    private final MetadataRequests metadata;
    private final String volume;

    public VolumePolicyChange(MetadataRequests metadata, String volume) {
        this.metadata = metadata;
        this.volume = volume;
    }

    /** Applies {@code change} to the current policy. A concurrent change makes it fail. */
    public VolumeView run(UnaryOperator<VolumePolicy> change) {
        VolumeRow row = metadata.volume(volume).volume();
        VolumePolicy next = change.apply(row.policy());
        VolumeView changed = configure(row, row.policy(), next);
        VolumePolicy stored = changed.volume().policy();
        if (metadata.mayIgnoreSettings() && !stored.sameMirrorRules(next)) {
            // An earlier version has applied only the settings that it knows, so undo those.
            configure(row, stored, row.policy());
            throw rulesIgnored();
        }
        return CoordinatorRefresh.await(metadata, changed);
    }

    private VolumeView configure(VolumeRow row, VolumePolicy expected, VolumePolicy next) {
        return metadata.submit(
                        new Command.ConfigureVolume(row.id(), expected, next), Answer.Volume.class)
                .view();
    }

    static StorageException rulesIgnored() {
        return new StorageException(
                ErrorCode.WRONG_VERSION,
                "the metadata group runs a version without device classes, strict zones and a minimum number of copies: upgrade it");
    }
}
