package io.ashlar.dataplane.forward;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A client attaches at the lease holder while another server may still forward its older requests.
 */
class AttachBarrierTest {

    private final Pair pair = new Pair();
    private final Pair.Link link = pair.linkUp();
    private final AttachedVolume before = pair.attach().volume();
    private final List<String> settled = new ArrayList<>();

    private void arrives(String client) {
        pair.hostedSessions.arrived(Pair.VOLUME, () -> settled.add(client));
    }

    @Test
    void requestsInFlightAreExecutedFirst() {
        Pair.write(before, 1);
        arrives("client");
        link.deliverFromHolder();
        link.deliverOneToHolder();
        assertEquals(List.of("write"), pair.lastAttachment().executed);
        assertEquals(List.of(), settled);
        link.deliverToHolder();
        assertEquals(List.of("client"), settled);
        assertEquals(1, pair.looks);
    }

    @Test
    void unsentRequestsOfADepartedClientAreDropped() {
        before.onRollCall(before::detach);
        AttachedVolume stays = pair.attach().volume();
        for (int i = 0; i < Limits.REQUESTS; i++) {
            stays.flush(new Pair.Got<>());
        }
        Pair.write(before, 1);
        arrives("client");
        pair.settle();
        assertEquals(List.of("client"), settled);
        assertEquals(Collections.nCopies(Limits.REQUESTS, "flush"), pair.lastAttachment().executed);
    }

    /** The session ends with its last client, which counts as a reply. */
    @Test
    void aServerWhoseOnlyClientLeftLeavesToo() {
        before.onRollCall(before::detach);
        arrives("client");
        pair.settle();
        assertEquals(List.of("client"), settled);
        assertEquals(0, pair.hostedSessions.sessions());
    }

    @Test
    void aServerThatMissesTheRollCallLosesItsSession() {
        Pair.write(before, 1);
        arrives("client");
        pair.passTime(RollCall.TIMEOUT.toMillis() - 10);
        assertEquals(List.of(), settled);
        pair.passTime(11);
        assertEquals(List.of("client"), settled);
        link.deliverToHolder();
        assertEquals(List.of(), pair.lastAttachment().executed);
        List<String> told = new ArrayList<>();
        before.onLost(() -> told.add("lost"));
        link.deliverFromHolder();
        assertEquals(List.of("lost"), told);
    }

    @Test
    void aServerWhoseLinkIsGoneIsNotWaitedFor() {
        Pair.write(before, 1);
        arrives("client");
        pair.hostedSessions.closed(link);
        assertEquals(List.of("client"), settled);
        link.deliverToHolder();
        assertEquals(List.of(), pair.lastAttachment().executed);
    }

    @Test
    void aClientThatAttachesDuringARollCallWaitsForTheNext() {
        arrives("first");
        link.deliverFromHolder();
        arrives("second");
        arrives("third");
        link.deliverToHolder();
        assertEquals(List.of("first"), settled);
        pair.settle();
        assertEquals(List.of("first", "second", "third"), settled);
        assertEquals(2, pair.looks);
    }

    @Test
    void aClientOfAnotherServerArrivesAtTheHolder() {
        Pair.Got<Done> arrived = new Pair.Got<>();
        before.arrive(arrived);
        link.deliverToHolder();
        assertEquals(1, pair.looks);
        assertEquals(0, arrived.answers);
        pair.settle();
        assertTrue(arrived.result.isPresent());
    }

    @Test
    void aSessionThatOpensTooLateIsClosed() {
        before.detach();
        pair.settle();
        pair.open();
        pair.passTime(1001);
        pair.settle();
        assertEquals(0, pair.hostedSessions.sessions());
    }
}
