package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.server.ScriptedClient;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class MetadataControlTest {

    private static final Holder SELF = new Holder(new ServerId("server-1"), 7);

    /** Each request waits until the test lets it end; the first ones fail. */
    private static final class Slow {
        final BlockingQueue<Object> requests = new LinkedBlockingQueue<>();
        final Semaphore ends = new Semaphore(0);
        final AtomicInteger failures = new AtomicInteger();
        final MetadataClient client =
                ScriptedClient.NONE
                        .answer(Command.class, _ -> new Answer.Done())
                        .answer(
                                Query.class,
                                _ -> new Answer.Rejected(ErrorCode.NOT_FOUND, "no such volume"))
                        .before(Object.class, this::arrive);

        private void arrive(Object request) {
            requests.add(request);
            ends.acquireUninterruptibly();
            if (failures.getAndDecrement() > 0) {
                throw new StorageException(ErrorCode.UNAVAILABLE, "does not answer");
            }
        }
    }

    @Test
    void aCommandThatIsRepeatedDuringAnOutageHasOneRequestInFlightAndLogsOneLine()
            throws InterruptedException {
        Logger logger = (Logger) LoggerFactory.getLogger(MetadataControl.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        Slow group = new Slow();
        group.failures.set(2);
        CountDownLatch answers = new CountDownLatch(50);
        try (MetadataControl control = new MetadataControl(group.client, SELF)) {
            for (int i = 0; i < 50; i++) {
                control.submit(
                        new Command.OriginCopied(new VolumeId(1), 1), _ -> answers.countDown());
            }
            group.ends.release(100);
            answers.await();
        } finally {
            logger.detachAppender(lines);
        }
        assertEquals(3, group.requests.size());
        assertEquals(1, lines.list.size());
    }

    @Test
    void readsOfAVolumeThatGatherShareOneThatBeginsAfterThem() throws InterruptedException {
        Slow group = new Slow();
        CountDownLatch answers = new CountDownLatch(50);
        try (MetadataControl control = new MetadataControl(group.client, SELF)) {
            for (int i = 0; i < 50; i++) {
                control.read(new VolumeId(1), _ -> answers.countDown());
            }
            group.ends.release(100);
            answers.await();
        }
        assertEquals(2, group.requests.size());
    }

    @Test
    void whatTheEndOfAServerInterruptsIsNoTroubleOfTheGroup() throws InterruptedException {
        Logger logger = (Logger) LoggerFactory.getLogger(MetadataControl.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            Slow group = new Slow();
            group.failures.set(Integer.MAX_VALUE);
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            MetadataControl control = new MetadataControl(group.client, SELF);
            control.submit(new Command.ReleaseLease(new VolumeId(1), SELF, 1), answer::complete);
            group.requests.take();
            control.close();
            group.ends.release(100);
            assertInstanceOf(Answer.Rejected.class, answer.join());
            assertEquals(List.of(), lines.list);
        } finally {
            logger.detachAppender(lines);
        }
    }

    @ParameterizedTest
    @CsvSource({"WRONG_VERSION, true", "CONFLICT, false"})
    void aLeaseIsRequestedWithoutTheAnnouncementOnlyDuringAnUpgrade(
            ErrorCode refusal, boolean requested) {
        MetadataClient group =
                ScriptedClient.NONE
                        .answer(Command.class, _ -> new Answer.Done())
                        .answer(
                                Command.RecordIdleExtents.class,
                                _ -> new Answer.Rejected(refusal, "refused"));
        try (MetadataControl control = new MetadataControl(group, SELF)) {
            CompletableFuture<Answer> answer = new CompletableFuture<>();
            control.acquire(new VolumeId(1), answer::complete);
            assertEquals(requested, answer.join() instanceof Answer.Done);
        }
    }
}
