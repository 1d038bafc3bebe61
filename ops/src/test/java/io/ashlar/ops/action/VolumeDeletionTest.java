package io.ashlar.ops.action;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import org.junit.jupiter.api.Test;

/** Tests the deletion of a volume whose last client has just detached. */
class VolumeDeletionTest {

    private static final Answer IN_USE = new Answer.Rejected(ErrorCode.IN_USE, "by server-1");

    private final Group group = new Group();
    private int pauses;

    /** A fake metadata group in which the lease ends after {@code rejections} requests. */
    private static final class Group implements MetadataClient {
        Answer first = IN_USE;
        int rejections;
        int requests;

        @Override
        public Answer submit(Command command) {
            return requests++ < rejections ? first : new Answer.Done();
        }

        @Override
        public Answer ask(Query query) {
            throw new IllegalStateException("nothing is asked");
        }

        @Override
        public void close() {}
    }

    private Answer delete() {
        return new VolumeDeletion(group, () -> pauses++).submit(new DeleteVolume("v", false));
    }

    @Test
    void waitsForAnIdleLeaseToEnd() {
        group.rejections = 12;
        assertEquals(new Answer.Done(), delete());
        assertEquals(12, pauses);
    }

    @Test
    void givesUpOnAVolumeThatIsInUse() {
        group.rejections = Integer.MAX_VALUE;
        assertEquals(IN_USE, delete());
        assertEquals(30, group.requests);
    }

    @Test
    void doesNotRetryOtherErrors() {
        group.first = new Answer.Rejected(ErrorCode.NOT_FOUND, "no volume 'v'");
        group.rejections = 1;
        assertEquals(group.first, delete());
        assertEquals(0, pauses);
    }
}
