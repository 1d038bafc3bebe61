package io.ashlar.ops.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.ops.attach.ReconnectPolicy.Offer;
import io.ashlar.ops.attach.ReconnectPolicy.Resize;
import io.ashlar.ops.attach.ReconnectPolicy.Wait;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReconnectPolicyTest {

    private static final HostPort A = new HostPort("a", 1);
    private static final HostPort B = new HostPort("b", 1);
    private static final HostPort C = new HostPort("c", 1);

    // A monotonic clock may overflow.
    private static final long NOW = Long.MAX_VALUE - 1;

    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final ReconnectPolicy policy = new ReconnectPolicy(2, List.of(A, B, C), LIMIT, NOW);

    @Test
    void waitsWhileAllConnectionsLive() {
        assertEquals(new Wait(ReconnectPolicy.IDLE), policy.next(NOW));
    }

    @Test
    void replacesEveryDeadConnectionByOneToTheNextServer() {
        policy.died(2);

        assertEquals(new Offer(B), policy.next(NOW));
        policy.taken(NOW);
        assertEquals(new Offer(B), policy.next(NOW));
        policy.taken(NOW);
        assertEquals(new Wait(ReconnectPolicy.IDLE), policy.next(NOW));
    }

    @Test
    void triesTheFailedServerLastAndPausesAfterARound() {
        policy.died(1);

        policy.failed(NOW);
        assertFalse(policy.roundFailed());
        assertEquals(new Offer(C), policy.next(NOW));
        policy.failed(NOW);
        assertEquals(new Offer(A), policy.next(NOW));
        policy.failed(NOW);

        assertTrue(policy.roundFailed());
        assertEquals(new Wait(ReconnectPolicy.ROUND_PAUSE), policy.next(NOW));
        assertEquals(new Offer(B), policy.next(NOW + ReconnectPolicy.ROUND_PAUSE.toNanos()));
    }

    @Test
    void offersTwiceBeforeConcludingThatNoConnectionIsDead() {
        policy.died(1);

        policy.notNeeded(NOW);
        assertEquals(new Wait(ReconnectPolicy.RECHECK_DELAY), policy.next(NOW));
        long later = NOW + ReconnectPolicy.RECHECK_DELAY.toNanos();
        assertEquals(new Offer(B), policy.next(later));
        policy.notNeeded(later);

        assertEquals(new Wait(ReconnectPolicy.IDLE), policy.next(later));
    }

    @Test
    void offersTwiceAgainWhenAnotherConnectionFails() {
        policy.died(1);
        policy.notNeeded(NOW);
        policy.died(1);
        long later = NOW + ReconnectPolicy.RECHECK_DELAY.toNanos();

        policy.notNeeded(later);

        assertEquals(new Wait(ReconnectPolicy.RECHECK_DELAY), policy.next(later));
    }

    @Test
    void countsNoMoreDeadThanThereAre() {
        policy.died(16);

        policy.taken(NOW);
        policy.taken(NOW);

        assertEquals(new Wait(ReconnectPolicy.IDLE), policy.next(NOW));
    }

    @Test
    void isNotKeptBusyByServersThatAcceptAndClose() {
        policy.died(1);
        policy.taken(NOW);
        policy.died(1);

        assertEquals(new Wait(ReconnectPolicy.ROUND_PAUSE), policy.next(NOW));
        assertEquals(new Offer(C), policy.next(NOW + ReconnectPolicy.ROUND_PAUSE.toNanos()));
    }

    @Test
    void replacesANewConnectionThatFailsDuringItsOffer() {
        ReconnectPolicy single = new ReconnectPolicy(1, List.of(A, B, C), LIMIT, NOW);
        single.died(1);

        single.taken(NOW, 1);

        assertEquals(new Wait(ReconnectPolicy.ROUND_PAUSE), single.next(NOW));
        assertEquals(new Offer(C), single.next(NOW + LIMIT.toNanos() * 2));
    }

    @Test
    void staysWithTheNewServerIfAnOldConnectionFailsDuringAnOffer() {
        policy.died(1);

        policy.taken(NOW, 1);

        assertEquals(new Offer(B), policy.next(NOW));
        policy.taken(NOW, 0);
        assertEquals(new Wait(ReconnectPolicy.IDLE), policy.next(NOW));
    }

    @Test
    void usesAnUpdatedServerList() {
        policy.died(1);
        HostPort other = new HostPort("d", 1);

        policy.updateServers(List.of());
        assertEquals(new Offer(B), policy.next(NOW));
        policy.updateServers(List.of(other, A));
        assertEquals(new Offer(other), policy.next(NOW));
        policy.failed(NOW);
        assertEquals(new Offer(A), policy.next(NOW));
    }

    @Test
    void resizesOnlyAfterTheDriverHasResentItsRequests() {
        policy.died(2);
        policy.taken(NOW);
        assertEquals(new Offer(B), policy.next(NOW + LIMIT.toNanos() * 2));
        policy.taken(NOW);

        assertEquals(new Wait(ReconnectPolicy.IDLE), policy.next(NOW + LIMIT.toNanos()));
        long later = NOW + LIMIT.toNanos() + Duration.ofSeconds(1).toNanos();
        assertEquals(new Resize(), policy.next(later));
        policy.resized();

        assertEquals(new Wait(ReconnectPolicy.IDLE), policy.next(later));
    }

    @Test
    void doesNotResizeWhileAConnectionIsDead() {
        policy.died(1);
        policy.taken(NOW);
        policy.died(1);

        assertEquals(new Offer(C), policy.next(NOW + LIMIT.toNanos() * 2));
    }

    @Test
    void resizesADeviceThatWasTakenOverWithAllConnectionsAlive() {
        policy.died(2);
        policy.notNeeded(NOW);
        policy.notNeeded(NOW);

        assertEquals(new Resize(), policy.next(NOW + LIMIT.toNanos() * 2));
    }

    @Test
    void backsOffInALongOutageAndIsQuickAgainInTheNext() {
        policy.died(1);
        for (int round = 0; round < ReconnectPolicy.QUICK_ROUNDS; round++) {
            assertEquals(ReconnectPolicy.ROUND_PAUSE, pauseAfterAFailedRound());
        }
        Duration late =
                Stream.generate(this::pauseAfterAFailedRound).skip(5).findFirst().orElseThrow();
        assertTrue(late.toMillis() >= ReconnectPolicy.LONGEST_PAUSE.toMillis() / 2, late::toString);
        policy.taken(NOW);
        policy.died(1);
        assertEquals(ReconnectPolicy.ROUND_PAUSE, pauseAfterAFailedRound());
    }

    private Duration pauseAfterAFailedRound() {
        do {
            policy.failed(NOW);
        } while (!policy.roundFailed());
        return ((Wait) policy.next(NOW)).time();
    }
}
