package io.ashlar.ops.cluster;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import java.util.Optional;

/**
 * Records actions that change no table, such as exports. The metadata leader records all others by
 * itself.
 *
 * @param action the kind of subject and a verb, such as {@code backup.delete}
 * @param detail the arguments that matter; never a secret
 */
public record Audit(String action, String subject, String detail) {

    /** Records that the action is about to be done, or throws. */
    public void record(MetadataClient cluster) {
        record(cluster, Optional.empty());
    }

    /** Records the action with its result. */
    public void record(MetadataClient cluster, Optional<ErrorCode> failure) {
        // A leader of release 0.3.0 has no audit log.
        var _ =
                StorageException.unless(
                        ErrorCode.WRONG_VERSION,
                        () ->
                                cluster.submit(
                                        new Command.RecordAction(action, subject, detail, failure),
                                        Answer.Done.class));
    }
}
