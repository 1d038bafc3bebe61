package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeView;
import java.util.Optional;

/** Renames a volume. Its clients stay attached. */
public final class VolumeRename {
    private final MetadataClient metadata;

    public VolumeRename(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** See {@link Command.RenameVolume}. */
    public VolumeView run(String name, String newName, boolean force) {
        return metadata.submit(new Command.RenameVolume(name, newName, force), Answer.Volume.class)
                .view();
    }

    /**
     * Reads a volume by its current name. With {@code retained}, or by {@code NAME~ID}, it also
     * finds a deleted volume.
     *
     * @throws StorageException {@code NOT_FOUND}; for a former name, the message names its volume
     */
    public VolumeView show(String name, boolean retained) {
        if (retained || VolumeReference.parse(name).isPresent()) {
            Optional<VolumeView> found = new VolumeLookup(metadata).find(name);
            if (found.isPresent()) {
                return found.get();
            }
        }
        VolumeView view =
                metadata.ask(
                                new Query.ShowVolume(name, retained, /* former= */ true),
                                Answer.Volume.class)
                        .view();
        String now = view.volume().name();
        if (!now.equals(name)) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "volume '%s' was renamed to '%s', which reserves the old name for NBD clients; 'ashlar volume rename %s %s --force' frees it"
                            .formatted(name, now, now, now));
        }
        return view;
    }
}
