package io.ashlar.ops.volume;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.IdentityRow;
import java.util.Optional;

/** Reads and sets the identities by which NVMe hosts mount volumes. */
public record DiskIdentities(MetadataClient metadata) {

    /** Returns a volume's identity, unless that is its own. */
    public Optional<DiskIdentity> adopted(VolumeId volume) {
        return metadata.ask(new Query.ReadIdentity(volume), Answer.Identity.class).adopted();
    }

    /** Gives a copy the identity of its original, or returns the reason why it cannot have it. */
    public Optional<String> adopt(VolumeId copy, DiskIdentity identity) {
        try {
            metadata.submit(
                    new Command.AdoptIdentity(new IdentityRow(copy, identity)), Answer.Done.class);
            return Optional.empty();
        } catch (StorageException e) {
            if (e.code() != ErrorCode.IN_USE && e.code() != ErrorCode.WRONG_VERSION) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }
}
