package io.ashlar.ops.action;

import io.ashlar.common.api.Internal;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeView;
import java.util.Map;
import java.util.Set;

/** Changes a volume's labels. */
@Internal
public final class VolumeLabels {
    private final MetadataClient metadata;

    public VolumeLabels(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** Sets some labels and removes others, atomically. */
    public VolumeView run(String volume, Map<String, String> set, Set<String> remove) {
        return Answers.volume(metadata.submit(new Command.SetLabels(volume, set, remove)));
    }
}
