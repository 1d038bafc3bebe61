package io.ashlar.ops.action;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.api.MetadataClient;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Deletes a volume. Its server keeps the lease for a moment after the last client has left, in case
 * that comes right back: a script that detaches and deletes does not have to know of it.
 */
public final class VolumeDeletion {

    /** With the pauses between them some 3 s: a lease without clients ends after 1 s. */
    private static final int ATTEMPTS = 30;

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final MetadataClient metadata;
    private final Runnable pause;

    public VolumeDeletion(MetadataClient metadata) {
        this(metadata, () -> LockSupport.parkNanos(RETRY_DELAY.toNanos()));
    }

    /** {@code pause} lets a tenth of a second pass. */
    VolumeDeletion(MetadataClient metadata, Runnable pause) {
        this.metadata = metadata;
        this.pause = pause;
    }

    /**
     * Deletes the volume.
     *
     * @throws StorageException {@code IN_USE} if clients stay attached
     */
    public Answer.Done run(DeleteVolume command) {
        return Answers.expect(submit(command), Answer.Done.class);
    }

    /** The last answer: a volume that is held all the while has clients. */
    Answer submit(DeleteVolume command) {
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
