package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.C;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

final class NewMirrorTest {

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
}
