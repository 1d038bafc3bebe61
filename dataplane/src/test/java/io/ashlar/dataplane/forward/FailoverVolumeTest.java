package io.ashlar.dataplane.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.volume.Admission;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests a client's attachment as it fails over from route to route. */
class FailoverVolumeTest {

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<Reply<Route>> asked = new ArrayList<>();
    private final byte[] content = new byte[1 << 16];
    private final UnflushedWrites unflushedWrites = new UnflushedWrites();
    private final ManualVolume first = manual();
    private final List<String> told = new ArrayList<>();
    private final FailoverVolume volume = client(route(first, 5, 0));

    FailoverVolumeTest() {
        channel.freezeTime(); // only the tests advance the time
    }

    private ManualVolume manual() {
        return new ManualVolume(channel.eventLoop(), content);
    }

    private static Route route(AttachedVolume volume, long epoch, long losses) {
        return routeTo(volume, epoch, losses, false);
    }

    private FailoverVolume client(Route route) {
        FailoverVolume made =
                new FailoverVolume(
                        channel.eventLoop(),
                        (lost, reply) -> asked.add(reply),
                        unflushedWrites,
                        route);
        made.onLost(() -> told.add("lost"));
        return made;
    }

    private void passTime(long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runScheduledPendingTasks();
    }

    private void find(Route next) {
        asked.removeLast().done(next);
    }

    @Test
    void unansweredRequestsAreResentInOrder() {
        Pair.Got<Done> answered = Pair.write(volume, 1);
        first.answerAll();
        Pair.Got<Done> write = Pair.write(volume, 2);
        Pair.Got<byte[]> read = Pair.read(volume, 0, 1);
        first.lose();
        Pair.Got<Done> during = new Pair.Got<>();
        volume.trim(8, 1, true, during);
        assertEquals(List.of(), asked.stream().skip(1).toList());

        ManualVolume second = manual();
        find(route(second, 6, 0));
        assertEquals(List.of("write", "read", "trim true"), second.executed);
        second.answerAll();
        assertEquals(1, answered.answers);
        assertTrue(write.result.isPresent());
        assertEquals(2, read.result.orElseThrow()[0]);
        assertTrue(during.result.isPresent());
        assertEquals(List.of(), told);
    }

    /** The resent copy may still execute, so only its reply counts (H17). */
    @Test
    void repliesFromALostRouteAreDiscarded() {
        Pair.Got<Done> write = Pair.write(volume, 1);
        first.lose();
        first.answerAll();
        assertEquals(0, write.answers);
        ManualVolume second = manual();
        find(route(second, 6, 0));
        first.answerAll();
        assertEquals(0, write.answers);
        second.answerAll();
        assertEquals(1, write.answers);
    }

    @Test
    void aRouteUnderAnEarlierEpochIsRejected() {
        Pair.Got<Done> write = Pair.write(volume, 1);
        first.lose();
        ManualVolume old = manual();
        find(route(old, 4, 0));
        assertTrue(old.detached);
        assertEquals(List.of(), old.executed);
        passTime(101);
        ManualVolume next = manual();
        find(route(next, 5, 0));
        next.answerAll();
        assertEquals(1, write.answers);
    }

    @Test
    void theAttachmentIsLostWhenNoRouteIsFoundInTime() {
        Pair.Got<Done> write = Pair.write(volume, 1);
        first.lose();
        passTime(FailoverVolume.TIMEOUT.toMillis() - 10);
        asked.removeLast().failed(ErrorCode.HELD, "elsewhere");
        assertEquals(List.of(), told);
        passTime(11);
        assertEquals(List.of("lost"), told);
        ManualVolume late = manual();
        asked.forEach(reply -> reply.done(route(late, 6, 0)));
        passTime(1000);
        assertTrue(write.result.isEmpty());
        assertEquals(List.of(), late.executed);
    }

    @Test
    void anArrivalIsResentUntilItIsAnswered() {
        Pair.Got<Done> arrived = new Pair.Got<>();
        first.onArrival = settled -> {};
        volume.arrive(arrived);
        first.lose();
        assertEquals(0, arrived.answers);
        find(route(manual(), 5, 0));
        assertEquals(1, arrived.answers);
    }

    @Test
    void nothingIsResentForAClientThatHasLeft() {
        Pair.Got<Done> write = Pair.write(volume, 1);
        volume.onRollCall(volume::detach);
        first.lose();
        ManualVolume second = manual();
        find(route(second, 5, 0));
        assertTrue(second.detached);
        assertEquals(List.of(), second.executed);
        assertTrue(write.failure.isPresent());
    }

    @Test
    void nothingIsResentUntilTheClientIsKnownToBeConnected() {
        List<Runnable> gate = new ArrayList<>();
        volume.onResend(gate::add);
        Pair.write(volume, 1);
        first.lose();
        ManualVolume second = manual();
        find(route(second, 5, 0));
        Pair.flush(volume);
        assertEquals(List.of(), second.executed);

        gate.getFirst().run();
        assertEquals(List.of("write", "flush"), second.executed);
    }

    @Test
    void nothingIsResentIfTheClientDisconnectsDuringTheCheck() {
        List<Runnable> gate = new ArrayList<>();
        volume.onResend(gate::add);
        Pair.write(volume, 1);
        first.lose();
        ManualVolume second = manual();
        find(route(second, 5, 0));

        volume.leaving();
        gate.getFirst().run();
        assertEquals(List.of(), second.executed);
        assertTrue(second.detached);
    }

    /** It may have resent the request to another server, and then written newer data. */
    @Test
    void nothingIsResentForAClientThatIsDisconnecting() {
        Pair.Got<Done> write = Pair.write(volume, 1);
        volume.leaving();
        assertEquals(List.of(), told);
        first.lose();
        assertEquals(List.of("lost"), told);
        assertTrue(asked.isEmpty());
        assertEquals(Optional.of(ErrorCode.UNAVAILABLE), write.failure, "who waits may stop");
    }

    @Test
    void nothingIsResentIfTheClientDisconnectsDuringTheRouteSearch() {
        Pair.Got<Done> write = Pair.write(volume, 1);
        first.lose();
        volume.leaving();
        assertEquals(List.of("lost"), told);
        ManualVolume next = manual();
        find(route(next, 6, 0));
        assertTrue(next.executed.isEmpty() && next.detached);
        assertTrue(write.result.isEmpty());
    }

    /** A request that crashes every coordinator must not be resent for ever. */
    @Test
    void aRequestThatBreaksEveryRouteEndsTheAttachment() {
        Pair.Got<Done> write = Pair.write(volume, 1);
        ManualVolume now = first;
        int routes = 0;
        while (told.isEmpty()) {
            now.lose();
            if (asked.isEmpty()) {
                passTime(101);
            }
            if (told.isEmpty()) {
                now = manual();
                find(route(now, 6 + routes, 0));
                routes++;
            }
        }
        assertTrue(write.result.isEmpty());
        assertTrue(routes <= FailoverVolume.TIMEOUT.toMillis() / 100 + 1, routes + " ways");
    }

    @Test
    void aReplyOnTheNewRouteCancelsTheTimeout() {
        Pair.write(volume, 1);
        first.lose();
        passTime(FailoverVolume.TIMEOUT.toMillis() - 10);
        ManualVolume next = manual();
        find(route(next, 6, 0));
        next.answerAll();
        passTime(1000);
        assertEquals(List.of(), told);
        next.lose();
        assertFalse(asked.isEmpty());
    }

    @Test
    void theNextFlushReportsLostUnflushedWrites() {
        Pair.write(volume, 1);
        first.answerAll();
        first.lose();
        FailoverVolume other = client(route(manual(), 6, 1)); // came after the loss
        ManualVolume second = manual();
        second.flushes = true;
        find(route(second, 6, 1));
        Pair.Got<Done> early = Pair.flush(volume);
        Pair.Got<Done> late = Pair.flush(volume);
        second.answerAll();
        assertEquals(Optional.of(ErrorCode.LOST_UNFLUSHED), early.failure);
        assertTrue(late.result.isPresent());
        other.detach();
    }

    @Test
    void aClientThatComesBackAsANewOneIsToldOnce() {
        ManualVolume route = manual();
        route.flushes = true;
        FailoverVolume back = client(routeTo(route, 6, 1, true));
        Pair.Got<Done> early = Pair.flush(back);
        Pair.Got<Done> late = Pair.flush(back);
        route.answerAll();
        assertEquals(Optional.of(ErrorCode.LOST_UNFLUSHED), early.failure);
        assertTrue(late.result.isPresent());
        back.detach();
    }

    @Test
    void aReportCountsOnlyIfItsClientStaysConnected() {
        List<String> confirmed = new ArrayList<>();
        for (String name : List.of("silent", "broken", "stays")) {
            ManualVolume route = manual();
            route.flushes = true;
            FailoverVolume client = client(routeTo(route, 6, 1, true));
            client.onLossesTold(losses -> confirmed.add(name + losses));
            if (!name.equals("silent")) {
                Pair.flush(client);
                route.answerAll();
            }
            if (name.equals("broken")) {
                client.detach();
            }
        }
        assertEquals(List.of(), confirmed);
        passTime(60_000);
        assertEquals(List.of("stays1"), confirmed);
    }

    @Test
    void aFlushInFlightReportsTheLossToo() {
        Pair.write(volume, 1);
        first.answerAll();
        Pair.Got<Done> flush = Pair.flush(volume);
        first.lose();
        ManualVolume second = manual();
        second.flushes = true;
        find(route(second, 6, 1));
        second.answerAll();
        assertEquals(Optional.of(ErrorCode.LOST_UNFLUSHED), flush.failure);
    }

    /** Its flush would have covered what another connection wrote: both are told. */
    @Test
    void aConnectionIsToldOfAnotherConnectionsLostWrites() {
        ManualVolume theirs = manual();
        FailoverVolume other = client(route(theirs, 5, 0));
        Pair.write(volume, 1);
        first.answerAll();
        first.lose();
        theirs.lose();
        for (FailoverVolume client : List.of(other, volume)) {
            ManualVolume next = manual();
            next.flushes = true;
            find(route(next, 6, 1));
            Pair.Got<Done> flush = Pair.flush(client);
            next.answerAll();
            assertEquals(Optional.of(ErrorCode.LOST_UNFLUSHED), flush.failure);
        }
    }

    /** This server does not know what the client wrote through its previous server. */
    @Test
    void anEarlierClientIsToldWhileTheLossIsUnreported() {
        first.lose();
        ManualVolume second = manual();
        second.flushes = true;
        find(routeTo(second, 6, 1, true));
        Pair.Got<Done> flush = Pair.flush(volume);
        second.answerAll();
        assertEquals(Optional.of(ErrorCode.LOST_UNFLUSHED), flush.failure);
    }

    @Test
    void aClientThatHadFlushedIsNotTold() {
        first.flushes = true;
        Pair.write(volume, 1);
        first.answerAll();
        Pair.flush(volume);
        first.answerAll();
        Pair.Got<Done> through = new Pair.Got<>();
        volume.write(0, new byte[] {2}, true, through);
        first.answerAll();
        first.lose();
        ManualVolume second = manual();
        second.flushes = true;
        find(route(second, 6, 1));
        Pair.Got<Done> flush = Pair.flush(volume);
        second.answerAll();
        assertTrue(flush.result.isPresent());
    }

    @Test
    void aRouteFoundAfterTheClientLeftIsDetached() {
        first.lose();
        volume.detach();
        ManualVolume late = manual();
        find(route(late, 6, 0));
        assertTrue(late.detached);
        passTime(FailoverVolume.TIMEOUT.toMillis() + 1);
        assertEquals(List.of(), told);
    }

    /**
     * A client writes successive values while links break, epochs end, and messages of old links
     * arrive arbitrarily late. An acknowledged value is never overwritten by an older one (H17).
     */
    @Test
    void anAcknowledgedWriteIsNeverFollowedByAnOlderOne() {
        int acknowledged = 0;
        for (int seed = 1; seed <= 300; seed++) {
            acknowledged += new Story(new Random(seed), "seed " + seed).run();
        }
        assertTrue(acknowledged > 300 * 10, acknowledged + " writes");
    }

    /** One run of the test above. */
    private static final class Story {

        private final Pair pair = new Pair();
        private final List<Pair.Link> links = new ArrayList<>();
        private final Random random;
        private final String name;
        private Pair.Got<Done> last = new Pair.Got<>();
        private int acknowledged;
        private int tried;

        Story(Random random, String name) {
            this.random = random;
            this.name = name;
        }

        int run() {
            links.add(pair.linkUp());
            Pair.Got<Route> opened = pair.open();
            pair.settle();
            FailoverVolume client =
                    new FailoverVolume(
                            pair.loop,
                            (lost, reply) ->
                                    pair.forwarder.rejoin(Pair.VOLUME, "v", Pair.HOLDER, reply),
                            new UnflushedWrites(),
                            opened.result.orElseThrow());
            client.onLost(() -> {
                throw new AssertionError(name + ": lost");
            });
            for (int step = 0; step < 1200; step++) {
                write(client);
                something();
                check();
            }
            for (int calm = 0; calm < 40; calm++) {
                if (pair.up.isEmpty()) {
                    links.add(pair.linkUp());
                }
                links.stream()
                        .filter(link -> !pair.up.equals(Optional.of(link)))
                        .forEach(pair.hostedSessions::closed);
                pair.settle();
                pair.passTime(101);
                check();
            }
            assertEquals(tried, acknowledged, name);
            return acknowledged;
        }

        private void write(FailoverVolume client) {
            if (last.answers > 0 || tried == 0) {
                acknowledged = tried;
                tried++;
                last = Pair.write(client, tried);
            }
        }

        private void check() {
            int found = Byte.toUnsignedInt(pair.content[0]);
            boolean current = found == (acknowledged & 255) || found == (tried & 255);
            assertTrue(current, name + ": " + found + " after " + acknowledged);
            if (last.answers > 0) {
                acknowledged = tried;
                assertEquals(tried & 255, found, name);
            }
        }

        private void something() {
            Pair.Link link = links.get(random.nextInt(links.size()));
            switch (random.nextInt(40)) {
                case 0 -> {
                    if (pair.up.isPresent()) {
                        pair.linkDownHere();
                    }
                }
                case 1, 2, 3 -> {
                    if (pair.up.isEmpty()) {
                        links.add(pair.linkUp());
                    }
                }
                case 4 -> pair.endEpoch();
                case 5 -> {
                    if (!pair.up.equals(Optional.of(link))) {
                        pair.hostedSessions.closed(link);
                    }
                }
                case 6, 7, 8, 9, 10, 11 -> pair.passTime(20);
                case 12, 13, 14, 15, 16, 17, 18 -> pair.up.ifPresent(Pair.Link::deliverFromHolder);
                case 19, 20, 21, 22, 23, 24 ->
                        pair.attachments.get(random.nextInt(pair.attachments.size())).answerAll();
                case 25, 26, 27, 28, 29, 30 -> pair.attachments.getLast().answerAll();
                case 31, 32, 33 -> link.deliverOneToHolder();
                default -> pair.up.ifPresent(Pair.Link::deliverOneToHolder);
            }
        }
    }

    private Pair.Got<Done> refusedWrite() {
        first.refuses = true;
        Pair.Got<Done> got = Pair.write(volume, 1);
        first.answerAll();
        first.executed.clear();
        return got;
    }

    private void poll() {
        passTime(FailoverVolume.POLL_MILLIS);
        first.answerAll();
    }

    @Test
    void aRefusedWriteWaitsWithoutATimeLimitAndIsResentOnceAccepted() {
        Pair.Got<Done> got = refusedWrite();
        passTime(2 * FailoverVolume.TIMEOUT.toMillis());
        first.answerAll();
        poll();
        assertEquals(0, got.answers);
        assertEquals(List.of(), told);

        first.refuses = false;
        poll();
        poll();

        assertEquals(List.of("poll", "poll", "poll", "write"), first.executed);
        assertEquals(Optional.of(Done.DONE), got.result);
        assertEquals(1, got.answers);
    }

    @Test
    void aRefusedWriteIsResentOnlyAfterOneCheckThatItsClientIsConnected() {
        List<Runnable> checks = new ArrayList<>();
        volume.onResend(checks::add);
        Pair.Got<Done> got = refusedWrite();
        poll();
        first.refuses = false;
        poll();
        assertEquals(1, checks.size());

        volume.detach();
        checks.getFirst().run();

        assertEquals(List.of("poll", "poll"), first.executed);
        assertEquals(Optional.of(ErrorCode.UNAVAILABLE), got.failure);
    }

    /** A client that fails over to a connection that was already open causes no roll call. */
    @Test
    void aRefusedWriteIsDroppedIfItsClientHasLeftWithoutARollCall() {
        Pair.Got<Done> got = refusedWrite();
        volume.onRollCall(volume::detach);
        poll();
        assertEquals(0, got.answers);

        first.refuses = false;
        poll();

        assertEquals(List.of("poll", "poll"), first.executed);
        assertEquals(Optional.of(ErrorCode.UNAVAILABLE), got.failure);
    }

    @Test
    void aRefusedWriteIsResentOnceToTheNextEpoch() {
        Pair.Got<Done> got = refusedWrite();
        first.lose();
        ManualVolume next = manual();
        find(route(next, 6, 0));
        poll();
        next.answerAll();

        assertEquals(List.of(), first.executed);
        assertEquals(List.of("write"), next.executed);
        assertEquals(Optional.of(Done.DONE), got.result);
    }

    @Test
    void aDisconnectingClientDoesNotWaitForCopies() {
        refusedWrite();
        volume.leaving();
        assertEquals(List.of("lost"), told);
    }

    private static Route routeTo(AttachedVolume volume, long epoch, long losses, boolean untold) {
        PathRegistry unused =
                new PathRegistry() {
                    @Override
                    public Entry entry(Listener listener) {
                        throw new AssertionError("these clients are no multipath hosts");
                    }

                    @Override
                    public AttachedVolume under(long claim) {
                        throw new AssertionError("these clients are no multipath hosts");
                    }
                };
        return new Route(
                volume, new ServerId("holder"), epoch, losses, untold, Admission.OPEN, unused);
    }
}
