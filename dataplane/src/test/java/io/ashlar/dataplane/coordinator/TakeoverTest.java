package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.api.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a new coordinator takes over, and which mirrors it keeps. */
final class TakeoverTest {

    @Test
    void aMirrorThatIsLeftBehindIsNamed() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A));
        fixture.pass(3000);
        List<Note.MirrorLeftBehind> left = fixture.notes(Note.MirrorLeftBehind.class);
        assertEquals(List.of(B), left.stream().map(Note.MirrorLeftBehind::mirror).toList());
        assertEquals("its server cannot be reached", left.getFirst().why());
        assertEquals(1, left.getFirst().inSync());
    }

    @Test
    void noMirrorIsNamedWhenAllAreKept() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));
        fixture.pass(3000);
        assertEquals(List.of(), fixture.notes(Note.MirrorLeftBehind.class));
        assertEquals(1, fixture.notes(Note.ExtentActivated.class).size());
    }

    /**
     * While the takeover waits for one mirror, the mirror that answered is lost with its device.
     * The first may have all the data, and must stay in the set.
     */
    @Test
    void noMirrorIsExcludedUntilAKeptMirrorRepliesAgain() {
        CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A));
        fixture.dies(A);
        fixture.pass(400);
        assertEquals(List.of(), fixture.proposals());
        fixture.lives(A);
        fixture.pass(3000);
        assertEquals(1, fixture.proposals().size());
    }

    /**
     * A mirror keeps a change until all in-sync mirrors have acknowledged it. So a mirror that
     * lacks a change which another no longer keeps has lost writes, and must not continue alone.
     */
    @Test
    void aMirrorThatLacksWhatOthersNoLongerKeepIsLeftBehind() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), 1L << 40, 1L << 40, 5);
        MirrorRequest.ReadTail asked = only(fixture.taken(A), MirrorRequest.ReadTail.class);
        assertEquals(6, asked.from());
        fixture.reply(A, new MirrorReply.Failed(ErrorCode.INVALID, "keeps changes from 8"));
        fixture.pass(1000);
        assertEquals(List.of(List.of(A)), kept(fixture));
        assertEquals(
                "its device failed, is full or lost data",
                fixture.notes(Note.MirrorLeftBehind.class).getFirst().why());
    }

    /** That also holds while the mirror that has the writes is unreachable (P6). */
    @Test
    void aMirrorThatHasLostWritesWaitsForTheOneThatHasThem() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), 1L << 40, 1L << 40, 5);
        fixture.reply(A, new MirrorReply.Failed(ErrorCode.INVALID, "keeps changes from 8"));
        fixture.linkBreaks(A);
        fixture.pass(30_000);
        assertEquals(List.of(), kept(fixture));
        fixture.linkReturns(A);
        fixture.pass(1000);
        assertEquals(List.of(List.of(A)), kept(fixture));
    }

    private static List<List<MirrorId>> kept(CoordinatorFixture fixture) {
        return fixture.proposals().stream()
                .filter(Command.Activate.class::isInstance)
                .map(proposal -> ((Command.Activate) proposal).keep())
                .toList();
    }
}
