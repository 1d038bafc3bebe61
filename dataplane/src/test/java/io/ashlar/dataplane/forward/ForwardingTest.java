package io.ashlar.dataplane.forward;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.ForwardRequest;
import io.ashlar.dataplane.message.RaggedBytes;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests a forwarder and a lease holder together, message by message. */
class ForwardingTest {

    private final Pair pair = new Pair();

    @Test
    void writesAtAnyOffsetAndLengthAreReadBack() {
        pair.linkUp();
        AttachedVolume volume = pair.attach().volume();
        assertEquals(pair.content.length, volume.info().sizeBytes());
        byte[] model = new byte[pair.content.length];
        Random random = new Random(3);
        for (int i = 0; i < 60; i++) {
            byte[] data = new byte[1 + random.nextInt(i % 3 == 0 ? 5 << 20 : 20_000)];
            random.nextBytes(data);
            int at = random.nextInt(model.length - data.length + 1);
            System.arraycopy(data, 0, model, at, data.length);
            Pair.Got<Done> written = new Pair.Got<>();
            volume.write(at, data, false, written);
            pair.settle();
            assertEquals(1, written.answers);
            assertEquals(Optional.of(Done.DONE), written.result);

            int length = 1 + random.nextInt(model.length);
            int from = random.nextInt(model.length - length + 1);
            Pair.Got<byte[]> read = Pair.read(volume, from, length);
            pair.settle();
            assertEquals(1, read.answers);
            assertArrayEquals(
                    Arrays.copyOfRange(model, from, from + length), read.result.orElseThrow());
        }
        assertArrayEquals(model, pair.content);
    }

    @Test
    void everyPieceOfAnFuaWriteIsFua() {
        pair.linkUp();
        AttachedVolume volume = pair.attach().volume();
        volume.write(1 << 19, new byte[3 << 20], true, new Pair.Got<>());
        pair.settle();
        assertEquals(Collections.nCopies(4, "write fua"), pair.lastAttachment().executed);
    }

    @Test
    void theOtherRequestsGoThroughAndFailuresComeBack() {
        pair.linkUp();
        AttachedVolume volume = pair.attach().volume();
        volume.zero(1, 1 << 22, true, false, new Pair.Got<>());
        volume.trim(2, 1 << 22, true, new Pair.Got<>());
        Pair.Got<Done> flushed = Pair.flush(volume);
        Pair.Got<List<Allocation>> runs = new Pair.Got<>();
        volume.allocation(0, 4096, runs);
        pair.settle();
        assertEquals(
                List.of("zero true false", "trim true", "flush", "survey"),
                pair.lastAttachment().executed);
        assertEquals(Optional.of(ErrorCode.LOST_UNFLUSHED), flushed.failure);
        assertEquals(List.of(new Allocation(4096, Allocation.Kind.ZERO)), runs.result.get());
    }

    @Test
    void requestsAndBytesInFlightStayWithinTheWindow() {
        Pair.Link link = pair.linkUp();
        AttachedVolume volume = pair.attach().volume();
        List<Pair.Got<byte[]>> reads = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            reads.add(new Pair.Got<>());
            volume.read(i, i % 10 == 0 ? 1 << 20 : 1, reads.getLast());
        }
        int seen = 0;
        while (!link.toHolder.isEmpty()) {
            assertTrue(link.toHolder.size() <= Limits.REQUESTS);
            seen += link.toHolder.size();
            pair.lastAttachment().executed.clear();
            link.deliverToHolder();
            pair.lastAttachment().answerAll();
            link.deliverFromHolder();
        }
        assertTrue(seen >= 1000);
        reads.forEach(read -> assertTrue(read.result.isPresent()));
    }

    @Test
    void queuedRequestsOfADepartedClientAreNotSent() {
        pair.linkUp();
        AttachedVolume stays = pair.attach().volume();
        AttachedVolume leaves = pair.attach().volume();
        for (int i = 0; i < Limits.REQUESTS; i++) {
            stays.flush(new Pair.Got<>());
        }
        Pair.Got<Done> unsent = Pair.write(leaves, 1);
        Pair.Got<Done> last = Pair.flush(stays);
        leaves.detach();
        pair.settle();
        assertTrue(last.result.isPresent() || last.failure.isPresent());
        assertEquals(
                Collections.nCopies(Limits.REQUESTS + 1, "flush"), pair.lastAttachment().executed);
        assertEquals(Optional.of(ErrorCode.UNAVAILABLE), unsent.failure);
    }

    /** Callers that count their requests in flight need a reply to each. */
    @Test
    void theLastClientThatLeavesHasNoRequestWithoutAnAnswer() {
        pair.linkUp();
        AttachedVolume only = pair.attach().volume();
        Pair.Got<Done> write = Pair.write(only, 1);
        only.detach();
        assertEquals(Optional.of(ErrorCode.UNAVAILABLE), write.failure);
        pair.settle();
        assertEquals(1, write.answers);
    }

    @Test
    void aForwarderThatSendsMoreThanAgreedLosesItsSession() {
        Pair.Link link = pair.linkUp();
        pair.attach();
        for (int i = 0; i <= Limits.REQUESTS; i++) {
            pair.hostedSessions.received(
                    link, new ToHolder(Pair.VOLUME, pair.epoch, 1, new ForwardRequest.Flush(i)));
        }
        assertEquals(Limits.REQUESTS, pair.lastAttachment().executed.size());
        assertFalse(pair.lastAttachment().detached);
        pair.lastAttachment().answerAll();
        assertTrue(pair.lastAttachment().detached);
        assertEquals(0, pair.hostedSessions.sessions());
    }

    @Test
    void aRequestBeyondTheEndIsRefused() {
        Pair.Link link = pair.linkUp();
        AttachedVolume volume = pair.attach().volume();
        pair.hostedSessions.received(
                link,
                new ToHolder(
                        Pair.VOLUME,
                        pair.epoch,
                        1,
                        new ForwardRequest.Trim(5, Long.MAX_VALUE, Long.MAX_VALUE, false)));
        Pair.Got<byte[]> read = Pair.read(volume, pair.content.length, 1);
        pair.settle();
        assertEquals(Optional.of(ErrorCode.INVALID), read.failure);
        assertEquals(List.of(), pair.lastAttachment().executed);
    }

    /** protocol.md, H17. */
    @Test
    void aSessionOpensOnlyWhenTheRequestsOfTheOneBeforeAreFinished() {
        Pair.Link first = pair.linkUp();
        AttachedVolume before = pair.attach().volume();
        Pair.Got<Done> unanswered = Pair.write(before, 1);
        first.deliverToHolder(); // executed, not answered
        ManualVolume old = pair.lastAttachment();
        pair.linkDownHere();

        Pair.Link second = pair.linkUp();
        Pair.Got<Route> again = pair.open();
        second.deliverToHolder();
        second.deliverFromHolder();
        assertEquals(0, again.answers);
        assertEquals(List.of(old), pair.attachments);

        old.answerAll();
        second.deliverFromHolder();
        assertTrue(again.result.isPresent());
        assertTrue(old.detached);
        assertEquals(0, unanswered.answers);
    }

    /** protocol.md, H17: the original of a request that was sent again is still in the network. */
    @Test
    void aRequestThatComesAfterItsSessionIsDiscarded() {
        Pair.Link first = pair.linkUp();
        AttachedVolume before = pair.attach().volume();
        Pair.write(before, 1);
        pair.linkDownHere(); // with the write in flight
        pair.linkUp();
        AttachedVolume after = pair.attach().volume();
        Pair.write(after, 2);
        pair.settle();

        first.deliverToHolder();
        assertEquals(2, pair.content[0]);
        pair.hostedSessions.closed(first);
        after.write(1, new byte[] {3}, false, new Pair.Got<>());
        pair.settle();
        assertEquals(3, pair.content[1]);
    }

    @Test
    void aHelloThatComesAfterTheNextOneIsDropped() {
        Pair.Link first = pair.linkUp();
        pair.open();
        pair.linkDownHere(); // with the hello in flight
        pair.linkUp();
        AttachedVolume after = pair.attach().volume();
        first.deliverToHolder();
        Pair.Got<byte[]> read = Pair.read(after, 0, 1);
        pair.settle();
        assertTrue(read.result.isPresent());
        assertEquals(1, pair.attachments.size());
    }

    @Test
    void sessionsThatNeverBeganDoNotKeepALaterOneFromIt() {
        pair.attachLater = true;
        pair.linkUp();
        for (int i = 0; i < 3; i++) {
            Pair.Got<Route> got = pair.open();
            pair.settle();
            pair.passTime(1001);
            assertEquals(Optional.of(ErrorCode.UNAVAILABLE), got.failure);
        }
        Pair.Got<Route> last = pair.open();
        pair.settle();
        pair.attachLater = false;
        assertEquals(1, pair.attaching.size());
        pair.serve(pair.attaching.getFirst());
        pair.settle();
        assertTrue(last.result.isPresent());
        assertTrue(pair.attachments.getFirst().detached);
        assertEquals(2, pair.attachments.size());
    }

    @Test
    void theEndOfAnEpochLosesTheSessionAndAnswersNothing() {
        Pair.Link link = pair.linkUp();
        AttachedVolume volume = pair.attach().volume();
        List<String> told = new ArrayList<>();
        volume.onLost(() -> told.add("lost"));
        Pair.Got<Done> write = Pair.write(volume, 1);
        link.deliverToHolder();
        ManualVolume old = pair.lastAttachment();
        old.lose();
        pair.epoch++;
        link.deliverFromHolder();
        assertEquals(List.of("lost"), told);

        AttachedVolume next = pair.attach().volume(); // waits for nothing: the old epoch is fenced
        old.answerAll();
        pair.settle();
        assertEquals(0, write.answers);
        next.write(1, new byte[] {2}, false, write);
        pair.settle();
        assertEquals(1, write.answers);
        assertEquals(List.of("lost"), told);
    }

    @Test
    void aRequestOfAnotherEpochIsDiscarded() {
        Pair.Link link = pair.linkUp();
        pair.attach();
        pair.hostedSessions.received(
                link,
                new ToHolder(
                        Pair.VOLUME,
                        pair.epoch - 1,
                        1,
                        new ForwardRequest.Write(1, RaggedBytes.of(0, new byte[] {1}), false)));
        assertEquals(List.of(), pair.lastAttachment().executed);
    }

    @Test
    void clientsShareASessionAndTheLastOneEndsIt() {
        pair.linkUp();
        AttachedVolume one = pair.attach().volume();
        assertTrue(pair.forwarder.reaches(Pair.VOLUME));
        Pair.Got<Route> other = new Pair.Got<>();
        pair.forwarder.open(Pair.VOLUME, other);
        assertEquals(1, pair.attachments.size());
        one.detach();
        pair.settle();
        assertFalse(pair.lastAttachment().detached);
        other.result.orElseThrow().volume().detach();
        pair.settle();
        assertTrue(pair.lastAttachment().detached);
        assertEquals(0, pair.hostedSessions.sessions());
        assertFalse(pair.forwarder.reaches(Pair.VOLUME));
    }

    @Test
    void aClientThatLeftWhileTheSessionOpenedDoesNotCloseIt() {
        pair.linkUp();
        pair.forwarder.open(
                Pair.VOLUME,
                "v",
                Pair.HOLDER,
                Reply.of(route -> route.volume().detach(), (_, message) -> fail(message)));
        AttachedVolume stays = pair.attach().volume();
        Pair.Got<byte[]> read = Pair.read(stays, 0, 1);
        pair.settle();
        assertTrue(read.result.isPresent());
    }

    @Test
    void theEndOfALinkDetachesAtTheHolder() {
        Pair.Link link = pair.linkUp();
        AttachedVolume volume = pair.attach().volume();
        volume.flush(new Pair.Got<>());
        link.deliverToHolder();
        pair.hostedSessions.closed(link);
        assertFalse(pair.lastAttachment().detached);
        pair.lastAttachment().answerAll();
        assertTrue(pair.lastAttachment().detached);
        assertEquals(0, pair.hostedSessions.sessions());
    }

    @Test
    void everyClientOfASessionLearnsOfAnUnreportedLoss() {
        pair.linkUp();
        pair.untold = true;
        for (int client = 0; client < 2; client++) {
            assertTrue(pair.attach().untold());
        }
        assertEquals(1, pair.hostedSessions.sessions());
    }

    @Test
    void aLossIsReportedThroughoutTheGracePeriodAndAtLeastOnce() {
        pair.linkUp();
        pair.untold = true;
        AttachedVolume first = openedUntold(true);
        pair.passTime(TimeUnit.NANOSECONDS.toMillis(Timing.LOSS_GRACE) - 1);
        pair.lastAttachment().flushes = true;
        openedUntold(true);
        pair.passTime(1);
        openedUntold(true); // no client has flushed
        first.flush(new Pair.Got<>());
        pair.settle();
        openedUntold(false);
    }

    private AttachedVolume openedUntold(boolean untold) {
        Route route = pair.attach();
        assertEquals(untold, route.untold());
        return route.volume();
    }

    @Test
    void aRefusalReachesTheClient() {
        pair.attachLater = true;
        pair.linkUp();
        Pair.Got<Route> got = pair.open();
        pair.settle();
        pair.attaching.getFirst().failed(ErrorCode.HELD, "elsewhere");
        pair.settle();
        assertEquals(Optional.of(ErrorCode.HELD), got.failure);
        assertEquals(0, pair.hostedSessions.sessions());
    }

    @Test
    void aHolderThatCannotBeReachedFailsInTime() {
        Pair.Got<Route> got = pair.open();
        pair.passTime(1001);
        assertEquals(Optional.of(ErrorCode.UNAVAILABLE), got.failure);
        pair.forwarder.open(new VolumeId(8), got);
        assertEquals(2, got.answers);
    }
}
