package io.ashlar.dataplane.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ServerId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ClientLocalityTest {
    private static final ServerId SELF = new ServerId("self");
    private static final ServerId A = new ServerId("a");
    private static final ServerId B = new ServerId("b");
    private static final long SECOND = 1_000_000_000;
    private static final Optional<ServerId> STAYS = Optional.empty();
    private final ClientLocality locality = new ClientLocality(SELF);

    private Optional<ServerId> at(long seconds) {
        return locality.target(30 * SECOND, _ -> true, seconds * SECOND);
    }

    private void attach(ServerId through, long seconds) {
        locality.attached(through, seconds * SECOND);
    }

    private void detach(ServerId through, long seconds) {
        locality.detached(through, seconds * SECOND);
    }

    /** The predecessor's own session opens first, and closes at once. */
    private void receiveHandoverFrom(ServerId predecessor) {
        locality.handedOver(0);
        attach(predecessor, 0);
        detach(predecessor, 0);
    }

    @Test
    void followsThirtySecondsAfterAMigration() {
        attach(SELF, 0);
        assertEquals(STAYS, at(50));
        attach(A, 60);
        detach(SELF, 100);
        assertEquals(STAYS, at(129));
        assertEquals(Optional.of(A), at(130));
    }

    @Test
    void staysWithClientsOnTwoServers() {
        attach(A, 0);
        attach(B, 0);
        assertEquals(STAYS, at(1000));
    }

    @Test
    void aBriefClientOnAnotherServerRestartsTheWait() {
        attach(A, 0);
        attach(B, 20);
        detach(B, 20);
        assertEquals(STAYS, at(49));
        assertEquals(Optional.of(A), at(50));
    }

    @Test
    void doesNotUndoAHandoverAwayFromTheClients() {
        receiveHandoverFrom(A);
        attach(A, 0);
        assertEquals(STAYS, at(100));
        detach(A, 100);
        attach(A, 100); // a reconnect
        attach(B, 110);
        detach(B, 111);
        assertEquals(STAYS, at(1000));
    }

    @Test
    void followsAgainWhenTheClientsMoveAfterAHandover() {
        receiveHandoverFrom(A);
        attach(A, 0);
        attach(B, 10);
        detach(A, 10);
        assertEquals(Optional.of(B), at(40));
    }

    @Test
    void followsAMigrationRightAfterTheLeaseHasFollowed() {
        receiveHandoverFrom(A);
        attach(SELF, 0);
        attach(A, 1);
        detach(SELF, 1);
        assertEquals(Optional.of(A), at(31));
    }

    @Test
    void returnsThirtySecondsAfterADrainHasEnded() {
        receiveHandoverFrom(A);
        attach(A, 0);
        assertEquals(STAYS, locality.target(30 * SECOND, _ -> false, 100 * SECOND));
        assertEquals(STAYS, at(129));
        assertEquals(Optional.of(A), at(130));
    }
}
