package io.ashlar.dataplane.forward;

import static io.ashlar.dataplane.volume.HostPath.State.NON_OPTIMIZED;
import static io.ashlar.dataplane.volume.HostPath.State.NO_ROUTE;
import static io.ashlar.dataplane.volume.HostPath.State.OPTIMIZED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.HostIdentity;
import io.ashlar.dataplane.volume.PathLosses;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests the paths of multipath hosts, on the lease holder and on a forwarding server. */
class ClaimsTest {

    private static final HostIdentity HOST = host(1, 1);
    private static final long TERM = ClaimTable.MINIMUM_TERM.toMillis();
    private static final long GRACE = TimeUnit.NANOSECONDS.toMillis(Timing.LOSS_GRACE);

    private final Pair pair = new Pair();
    private Pair.Link link = pair.linkUp();

    ClaimsTest() {
        pair.freezeTime();
    }

    private static HostIdentity host(int name, int id) {
        return new HostIdentity(new UUID(name, id), Optional.of(new UUID(-1, name)));
    }

    private ManualPath local() {
        return local(HOST, true);
    }

    private ManualPath local(HostIdentity host, boolean isNew) {
        return arrive((_, reply) -> reply.done(pair.route(true)), host, isNew);
    }

    /** Returns a forwarded path. */
    private ManualPath remote() {
        return arrive(
                (_, reply) -> pair.forwarder.open(Pair.VOLUME, "v", Pair.HOLDER, reply),
                HOST,
                true);
    }

    private ManualPath arrive(FailoverVolume.Guide guide, HostIdentity host, boolean isNew) {
        return arrive(guide, host, isNew, new PathLosses());
    }

    private ManualPath arrive(
            FailoverVolume.Guide guide, HostIdentity host, boolean isNew, PathLosses losses) {
        Pair.Got<Route> route = new Pair.Got<>();
        guide.find(Optional.empty(), route);
        settle();
        FailoverVolume volume =
                new FailoverVolume(
                        pair.loop, guide, new UnflushedWrites(), route.result.orElseThrow());
        ManualPath path = new ManualPath(volume, host, isNew, losses);
        volume.arrive(path, path.arrival);
        settle();
        return path;
    }

    private void settle() {
        do {
            pair.attachments.forEach(volume -> volume.flushes = true);
            pair.settle();
        } while (!link.fromHolder.isEmpty());
    }

    /** Lets a path whose request waits take the claim, and answers its challenge. */
    private void takeClaim(ManualPath path) {
        pair.passTime(TERM);
        settle();
        path.answer();
        settle();
    }

    private void loseUnflushedWrites() {
        pair.losses++;
        pair.untold = true;
        pair.endEpoch();
        settle();
    }

    private static void assertDone(Pair.Got<?> got) {
        assertEquals(Optional.empty(), got.failure);
        assertEquals(1, got.answers);
    }

    private static void assertFailed(ErrorCode code, Pair.Got<?> got) {
        assertEquals(Optional.of(code), got.failure);
        assertEquals(1, got.answers);
    }

    // ---- claims ----

    @Test
    void theFirstPathOfEachHostWritesWithoutAChallengeAfterARollCall() {
        for (ManualPath path : List.of(remote(), local(host(2, 2), true))) {
            assertDone(path.arrival);
            Pair.Got<Done> write = path.write(1);
            settle();
            assertDone(write);
            assertEquals(0, path.challenges);
        }
        assertEquals(2, pair.looks);
    }

    @Test
    void pathsWithOneNameShareAClaimWhateverTheirIds() {
        ManualPath old = local(host(1, 1), true);
        ManualPath next = local(host(1, 2), true);
        next.write(2);
        takeClaim(next);

        old.write(1);
        pair.passTime(TERM);
        settle();

        assertEquals(2, pair.content[0]);
        assertEquals(1, old.challenges);
    }

    @Test
    void aConnectionThatAttachesAgainIsChallengedAlthoughTheClaimIsFree() {
        ManualPath path = local(HOST, false);
        Pair.Got<Done> write = path.write(1);
        assertEquals(0, pair.content[0]);
        takeClaim(path);
        assertDone(write);
    }

    @Test
    void changesWaitInOrderForSettlingAndThenTheChallengeButReadsDoNot() {
        remote();
        ManualPath path = local();
        List<Runnable> settling = new ArrayList<>();
        pair.settling = settling::add;
        path.write(1);
        path.volume.zero(8, 8, true, true, new Pair.Got<>());
        path.volume.trim(8, 8, false, new Pair.Got<>());
        path.flush();
        path.volume.read(0, 1, new Pair.Got<>());
        pair.passTime(TERM);
        assertEquals(0, path.challenges);

        settling.removeFirst().run();
        assertEquals(List.of("read"), pair.lastAttachment().executed);
        path.answer();

        assertEquals(
                List.of("read", "write", "zero true true", "trim false", "flush"),
                pair.lastAttachment().executed);
        assertEquals(1, path.challenges);
    }

    @Test
    void changesThatReachTheHolderAfterAnotherPathsClaimAreRefused() {
        ManualPath old = remote();
        ManualPath next = local();
        pair.passTime(TERM);
        List<Pair.Got<Done>> late =
                List.of(old.write(1), old.flush(), new Pair.Got<>(), new Pair.Got<>());
        old.volume.zero(0, 1, false, false, late.get(2));
        old.volume.trim(0, 1, false, late.get(3));
        next.write(2);
        next.answer();

        settle();

        assertEquals(2, pair.content[0]);
        late.forEach(got -> assertFailed(ErrorCode.FENCED, got));
    }

    @Test
    void aWriteThatWaitedForPermitsKeepsTheClaimThatItWasSubmittedUnder() {
        ManualPath old = remote();
        ManualPath next = local();
        pair.passTime(TERM);
        for (int i = 0; i < Limits.REQUESTS; i++) {
            old.volume.read(0, 1, new Pair.Got<>());
        }
        Pair.Got<Done> late = old.write(1);
        next.write(2);
        next.answer();

        settle();

        assertEquals(2, pair.content[0]);
        assertFailed(ErrorCode.FENCED, late);
    }

    @Test
    void aWriteThatWasRefusedForTooFewCopiesNeedsTheClaimAgain() {
        ManualPath old = remote();
        ManualVolume session = pair.lastAttachment();
        session.refuses = true;
        Pair.Got<Done> late = old.write(1);
        settle();
        ManualPath next = local();
        next.write(2);
        takeClaim(next);

        session.refuses = false;
        for (int i = 0; i < 3; i++) {
            pair.passTime(FailoverVolume.POLL_MILLIS);
            settle();
        }

        assertEquals(1, old.challenges);
        assertEquals(2, pair.content[0]);
        old.volume.detach();
        assertFailed(ErrorCode.UNAVAILABLE, late);
    }

    @Test
    void aClaimStandsForItsMinimumTerm() {
        remote();
        ManualPath next = local();
        next.write(1);
        pair.passTime(TERM - 1);
        assertEquals(0, next.challenges);
        pair.passTime(1);
        assertEquals(1, next.challenges);
    }

    @Test
    void aPathThatLosesTheClaimDuringItsChallengeDoesNotClaimAgainAndFailsItsChanges() {
        ManualPath busy = local();
        ManualPath slow = remote();
        Pair.Got<Done> late = slow.write(1);
        pair.passTime(TERM);
        settle();
        busy.write(2);
        takeClaim(busy);
        Pair.Got<Done> later = slow.write(1);
        pair.passTime(10 * TERM);
        settle();
        assertEquals(1, slow.challenges);

        slow.answer();

        assertFailed(ErrorCode.FENCED, late);
        assertFailed(ErrorCode.FENCED, later);
        assertEquals(2, pair.content[0]);
    }

    @Test
    void aNewEpochNeedsANewChallengeBeforeChangesAreResent() {
        ManualPath path = remote();
        Pair.Got<Done> write = path.write(1);
        Pair.Got<byte[]> read = new Pair.Got<>();
        path.volume.read(0, 1, read);
        pair.endEpoch();
        settle();
        assertDone(read);
        assertEquals(0, pair.content[0]);

        takeClaim(path);

        assertDone(write);
        assertEquals(List.of(OPTIMIZED, NO_ROUTE, NON_OPTIMIZED, OPTIMIZED), path.states);
    }

    @Test
    void anAnswerToTheChallengeOfALostRouteProvesNothing() {
        ManualPath path = local(HOST, false);
        path.write(1);
        List<Runnable> resends = new ArrayList<>();
        path.volume.onResend(resends::add);
        pair.endEpoch();
        path.answer();
        resends.removeFirst().run();
        assertEquals(0, pair.content[0]);

        path.answer();

        assertEquals(1, pair.content[0]);
    }

    @Test
    void detachingReleasesTheClaimAndAnswersQueuedChanges() {
        ManualPath first = remote();
        ManualPath second = remote();
        Pair.Got<Done> queued = second.write(1);
        second.volume.detach();
        assertFailed(ErrorCode.UNAVAILABLE, queued);
        remote(); // keeps the session open
        first.volume.detach();
        settle();

        local().write(2);

        assertEquals(2, pair.content[0]);
    }

    @Test
    void theEndOfASessionRemovesItsPaths() {
        remote();
        assertEquals(1, pair.claims.hosts());
        pair.hostedSessions.closed(link);
        assertEquals(0, pair.claims.hosts());
    }

    @Test
    void aNewSessionInTheSameEpochNeedsANewChallenge() {
        ManualPath path = remote();
        Pair.Got<Done> write = path.write(1);
        pair.linkDownHere();
        assertEquals(NO_ROUTE, path.state());
        link = pair.linkUp();
        settle();
        assertEquals(0, pair.content[0]);
        takeClaim(path);
        assertDone(write);
    }

    @Test
    void theHolderRefusesPathsBeyondItsLimit() {
        List<ManualPath> paths = new ArrayList<>();
        for (int i = 0; i < Pair.MAX_PATHS; i++) {
            paths.add(local(host(3, i), true));
        }
        assertFailed(ErrorCode.UNAVAILABLE, remote().arrival);
        assertFailed(ErrorCode.UNAVAILABLE, local().arrival);
        paths.getFirst().volume.detach();
        assertDone(remote().arrival);
    }

    // ---- path states ----

    @Test
    void thePathOnTheHolderIsOptimizedAndOtherwiseTheOneWithTheClaim() {
        ManualPath first = remote();
        ManualPath second = remote();
        assertEquals(List.of(OPTIMIZED, NON_OPTIMIZED), List.of(first.state(), second.state()));
        second.write(1);
        takeClaim(second);
        assertEquals(List.of(NON_OPTIMIZED, OPTIMIZED), List.of(first.state(), second.state()));

        ManualPath atHolder = local();
        assertEquals(List.of(OPTIMIZED, NON_OPTIMIZED), List.of(atHolder.state(), second.state()));
        atHolder.volume.detach();
        settle();
        assertEquals(List.of(NON_OPTIMIZED, OPTIMIZED), List.of(first.state(), second.state()));
    }

    @Test
    void onlyOneOfTwoPathsOnTheHolderIsOptimized() {
        ManualPath first = local();
        ManualPath second = local();
        assertEquals(List.of(OPTIMIZED, NON_OPTIMIZED), List.of(first.state(), second.state()));
        second.write(1);
        takeClaim(second);
        assertEquals(List.of(NON_OPTIMIZED, OPTIMIZED), List.of(first.state(), second.state()));
    }

    // ---- lost writes ----

    @Test
    void aRebootedHostIsToldOnlyOfLaterLosses() {
        ManualPath before = local();
        loseUnflushedWrites();
        before.volume.detach();
        ManualPath first = local();
        ManualPath second = remote();
        second.volume.declareNew();
        settle();
        Pair.Got<Done> clean = first.flush();
        settle();
        assertDone(clean);
        Pair.Got<Done> skipped = new Pair.Got<>();
        second.volume.finalFlush(skipped); // it would count as the report to other hosts
        assertFailed(ErrorCode.UNAVAILABLE, skipped);

        loseUnflushedWrites();
        second.volume.declareNew(); // too late for this loss
        Pair.Got<Done> told = first.flush();
        takeClaim(first);

        assertFailed(ErrorCode.LOST_UNFLUSHED, told);
    }

    @Test
    void aFinalFlushNeedsNoClaimAndDoesNotUseUpAReport() {
        local();
        ManualPath path = remote();
        Pair.Got<Done> durable = new Pair.Got<>();
        path.volume.finalFlush(durable);
        settle();
        assertDone(durable);

        loseUnflushedWrites();
        Pair.Got<Done> refused = new Pair.Got<>();
        path.volume.finalFlush(refused);
        Pair.Got<Done> told = path.flush();
        takeClaim(path);

        assertFailed(ErrorCode.LOST_UNFLUSHED, refused);
        assertFailed(ErrorCode.LOST_UNFLUSHED, told);
    }

    @Test
    void anIdlePathDoesNotReportALossThatTheHostHasReceived() {
        ManualPath used = local();
        ManualPath idle = remote();
        loseUnflushedWrites();
        Pair.Got<Done> first = used.flush();
        takeClaim(used);
        assertFailed(ErrorCode.LOST_UNFLUSHED, first);
        Pair.Got<Done> second = used.flush();
        settle();
        assertDone(second);
        pair.passTime(GRACE);
        used.answer();
        settle();

        used.volume.detach();
        pair.endEpoch();
        Pair.Got<Done> later = idle.flush();
        takeClaim(idle);

        assertDone(later);
    }

    @Test
    void aLossThatWasReportedOnAnAbandonedPathIsReportedAgain() {
        ManualPath abandoned = local();
        remote();
        loseUnflushedWrites();
        abandoned.flush();
        takeClaim(abandoned);
        pair.passTime(GRACE); // the host does not answer the challenge
        pair.untold = false;
        abandoned.volume.detach();

        ManualPath next = local();
        Pair.Got<Done> repeated = next.flush();
        settle();

        assertFailed(ErrorCode.LOST_UNFLUSHED, repeated);
    }

    @Test
    void aReportThatIsDueIsKeptWhenTheConnectionAttachesAgain() {
        ManualPath before = local();
        loseUnflushedWrites();
        pair.untold = false; // another host has been told
        before.volume.detach();
        pair.endEpoch();

        ManualPath again =
                arrive((_, reply) -> reply.done(pair.route(true)), HOST, false, before.losses());
        Pair.Got<Done> flush = again.flush();
        takeClaim(again);

        assertFailed(ErrorCode.LOST_UNFLUSHED, flush);
    }

    @Test
    void aSecondLossIsReportedAfterTheFirstWasReceived() {
        ManualPath path = remote();
        for (int loss = 1; loss <= 2; loss++) {
            loseUnflushedWrites();
            Pair.Got<Done> flush = path.flush();
            takeClaim(path);
            assertFailed(ErrorCode.LOST_UNFLUSHED, flush);
            pair.passTime(GRACE);
            path.answer();
            settle();
        }
    }

    @Test
    void aFlushOnAnAbandonedPathDoesNotReachTheCoordinator() {
        ManualPath abandoned = remote();
        loseUnflushedWrites();
        abandoned.flush();
        settle();
        assertTrue(pair.attachments.stream().allMatch(volume -> volume.executed.isEmpty()));
    }
}
