package io.ashlar.ops.cli;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumeView;
import java.nio.file.Path;
import java.util.Optional;

/** Makes volumes with keys of their own. */
final class VolumeCreation {

    private VolumeCreation() {}

    /** One that the first master key of a file wraps; none without a file. */
    static Optional<WrappedKey> from(Optional<Path> masterKeys) {
        return masterKeys.map(file -> MasterKeys.open(file).wrap(VolumeKey.random()));
    }

    /**
     * Makes a volume, or none: a metadata group that knows no keys would make a plain one.
     *
     * @throws StorageException {@code WRONG_VERSION} of such a group
     */
    static VolumeView make(Session session, Command.CreateVolume command) {
        VolumeView made = session.submit(command, Answer.Volume.class).view();
        if (!made.volume().policy().key().equals(command.policy().key())) {
            session.submit(new Command.DeleteVolume(command.name(), false), Answer.Done.class);
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "the metadata group runs a version without encrypted volumes: upgrade it");
        }
        return made;
    }
}
