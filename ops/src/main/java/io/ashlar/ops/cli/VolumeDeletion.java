package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.api.MetadataClient;

/**
 * Deletes a volume. Its server keeps the lease for a moment after the last client has left, in case
 * that comes right back: a script that detaches and deletes does not have to know of it.
 */
final class VolumeDeletion {

    /** With the pauses between them some 3 s: a lease without clients ends after 1 s. */
    private static final int ATTEMPTS = 30;

    private final MetadataClient metadata;
    private final Runnable pause;

    /** {@code pause} lets a tenth of a second pass. */
    VolumeDeletion(MetadataClient metadata, Runnable pause) {
        this.metadata = metadata;
        this.pause = pause;
    }

    /** The last answer: a volume that is held all the while has clients. */
    Answer run(DeleteVolume command) {
        Answer answer = metadata.submit(command);
        for (int i = 1; i < ATTEMPTS && inUse(answer); i++) {
            pause.run();
            answer = metadata.submit(command);
        }
        return answer;
    }

    private static boolean inUse(Answer answer) {
        return answer instanceof Answer.Rejected(ErrorCode code, String _)
                && code == ErrorCode.IN_USE;
    }
}
