package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.Stage.A;
import static io.ashlar.dataplane.coordinator.Stage.B;
import static io.ashlar.dataplane.coordinator.Stage.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.api.Command;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An extent that nobody uses costs next to nothing, and promises what it always does. */
final class IdleExtentTest {
    private static final long PLENTY = 1L << 40;

    private final Stage stage = new Stage(List.of(A, B), PLENTY, PLENTY);

    @BeforeEach
    void fallIdle() {
        stage.pass(3500);
        stage.asks();
        stage.taken(A);
        stage.proposals().clear();
    }

    @Test
    void itsMirrorsAreAskedEveryFourSeconds() {
        stage.pass(40_000);
        assertEquals(2 * 10, stage.asks());
    }

    @Test
    void aReadWaitsForNewPromises() {
        List<Payload> read = stage.read(0);
        assertEquals(2, stage.asks(), "at once, beside the read");
        long id = only(stage.taken(A), MirrorRequest.Read.class).id();
        stage.reply(A, new MirrorReply.Blocks(id, Payload.zeros(1)));
        assertEquals(List.of(), read);

        stage.pass(0);
        assertEquals(List.of(Payload.zeros(1)), read);
    }

    @Test
    void aWriteIsRefusedIfOthersFilledADeviceMeanwhile() {
        stage.room(B, 0);
        Stage.Outcome write = stage.write(0, 1);
        stage.pass(0);

        assertEquals("NO_SPACE", write.toString());
        assertEquals(List.of(), stage.writesTo(A));
    }

    @Test
    void aMirrorWhoseLinkBreaksLeavesAsSoonAsEver() {
        stage.linkBreaks(B);
        stage.pass(250);
        assertInstanceOf(Command.RemoveMember.class, stage.proposals().getFirst());
    }

    @Test
    void aSilentMirrorStaysUntilAClientWaitsForIt() {
        stage.dies(B);
        stage.pass(3000);
        assertEquals(List.of(), stage.proposals());

        stage.write(0, 1);
        stage.pass(50);
        assertInstanceOf(Command.RemoveMember.class, stage.proposals().getFirst());
        assertEquals(List.of(0L), stage.writesTo(A));
    }
}
