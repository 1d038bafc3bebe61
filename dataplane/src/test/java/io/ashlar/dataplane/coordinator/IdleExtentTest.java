package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.api.Command;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An idle extent sends almost no messages, and keeps all guarantees. */
final class IdleExtentTest {
    private static final long PLENTY = 1L << 40;

    private final CoordinatorFixture fixture =
            new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY);

    @BeforeEach
    void fallIdle() {
        fixture.pass(3500);
        fixture.asks();
        fixture.taken(A);
        fixture.proposals().clear();
    }

    @Test
    void mirrorsArePolledEveryFourSeconds() {
        fixture.pass(40_000);
        assertEquals(2 * 10, fixture.asks());
    }

    @Test
    void aReadWaitsForNewReadLeases() {
        List<Payload> read = fixture.read(0);
        assertEquals(2, fixture.asks(), "at once, beside the read");
        long id = only(fixture.taken(A), MirrorRequest.Read.class).id();
        fixture.reply(A, new MirrorReply.Blocks(id, Payload.zeros(1)));
        assertEquals(List.of(), read);

        fixture.pass(0);
        assertEquals(List.of(Payload.zeros(1)), read);
    }

    @Test
    void aWriteIsRefusedIfOthersFilledADeviceMeanwhile() {
        fixture.room(B, 0);
        CoordinatorFixture.Outcome write = fixture.write(0, 1);
        fixture.pass(0);

        assertEquals("NO_SPACE", write.toString());
        assertEquals(List.of(), fixture.writesTo(A));
    }

    @Test
    void aMirrorWhoseLinkBreaksIsRemovedWithoutExtraDelay() {
        fixture.linkBreaks(B);
        fixture.pass(250);
        assertInstanceOf(Command.RemoveMember.class, fixture.proposals().getFirst());
    }

    @Test
    void aSilentMirrorStaysUntilAClientWaitsForIt() {
        fixture.dies(B);
        fixture.pass(3000);
        assertEquals(List.of(), fixture.proposals());

        fixture.write(0, 1);
        fixture.pass(50);
        assertInstanceOf(Command.RemoveMember.class, fixture.proposals().getFirst());
        assertEquals(List.of(0L), fixture.writesTo(A));
    }
}
