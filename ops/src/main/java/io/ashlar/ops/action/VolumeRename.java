package io.ashlar.ops.action;

import io.ashlar.common.api.Internal;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeView;

/** Renames a volume. Its clients stay attached. */
@Internal
public final class VolumeRename {
    private final MetadataClient metadata;

    public VolumeRename(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** See {@link Command.RenameVolume}. */
    public VolumeView run(String name, String newName, boolean force) {
        return Answers.volume(metadata.submit(new Command.RenameVolume(name, newName, force)));
    }
}
