package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class MetadataControlTest {

    private static final Holder SELF = new Holder(new ServerId("server-1"), 7);

    /** A group whose client is closed while it is asked. */
    private static final class Closing implements MetadataClient {

        private final CountDownLatch asked = new CountDownLatch(1);
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public Answer submit(Command command) {
            asked.countDown();
            try {
                closed.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            throw new StorageException(ErrorCode.UNAVAILABLE, "does not answer");
        }

        @Override
        public Answer ask(Query query) {
            return submit(new Command.ReleaseLease(new VolumeId(1), SELF, 1));
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    @Test
    void whatTheEndOfAServerInterruptsIsNoTroubleOfTheGroup() throws InterruptedException {
        Logger logger = (Logger) LoggerFactory.getLogger(MetadataControl.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            Closing client = new Closing();
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            MetadataControl control = new MetadataControl(client, SELF);
            control.submit(new Command.ReleaseLease(new VolumeId(1), SELF, 1), answer::complete);
            client.asked.await();
            control.close();
            client.close();
            assertInstanceOf(Answer.Rejected.class, answer.join());
            assertEquals(List.of(), lines.list);
        } finally {
            logger.detachAppender(lines);
        }
    }
}
