package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a coordinator whose extent gains or loses a mirror during the takeover. */
final class PlacementDuringTakeoverTest {

    /** The reply lists the mirror without its location, which only a poll provides. */
    @Test
    void aMirrorThatFirstAppearsInTheReplyToAProposalIsPolledFor() {
        CoordinatorFixture fixture = CoordinatorFixture.lackingAThirdMirror();
        fixture.place(C);
        List.of(A, B).forEach(fixture::linkReturns);
        fixture.pass(25);
        assertEquals(1, fixture.proposals().size());
        assertEquals(2, fixture.coordinator().servers().size());

        assertTrue(fixture.coordinator().unsettled());

        fixture.readRows();
        assertEquals(3, fixture.coordinator().servers().size());
        assertFalse(fixture.coordinator().unsettled());
    }

    /** Nothing is polled afterwards, so the server would keep dialling the mirror's server. */
    @Test
    void aMirrorThatIsMissingFromTheReplyToTheActivationIsForgotten() {
        CoordinatorFixture fixture = CoordinatorFixture.withASurplusMirror();
        fixture.drop(B);
        assertEquals(2, fixture.coordinator().servers().size());

        fixture.linkReturns(A);
        fixture.pass(25);

        assertFalse(fixture.coordinator().unsettled());
        assertEquals(1, fixture.coordinator().servers().size());
    }
}
