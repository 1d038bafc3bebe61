package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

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

    @Test
    void anExtentThatKeepsAllMirrorsServesWhileItsActivationIsUnanswered() {
        CoordinatorFixture fixture = CoordinatorFixture.withoutMetadata(List.of(A, B));
        List.of(A, B).forEach(fixture::linkReturns);
        List.of(A, B).forEach(fixture::writes);
        fixture.pass(25);
        CoordinatorFixture.Outcome write = fixture.write(0, 1);
        fixture.pass(500);
        assertEquals("done", write.toString());
    }

    /** A second proposal would name a version of the in-sync set that the first one replaces. */
    @Test
    void noMemberIsRemovedUntilTheActivationIsAnswered() {
        CoordinatorFixture fixture = CoordinatorFixture.withoutMetadata(List.of(A, B));
        List.of(A, B).forEach(fixture::linkReturns);
        fixture.writes(A);
        fixture.pass(500);
        fixture.linkBreaks(B);
        CoordinatorFixture.Outcome write = fixture.write(0, 1);
        fixture.pass(5000);
        assertEquals(1, fixture.proposals().size());
        assertEquals("open", write.toString());

        fixture.metadataResumes();
        fixture.pass(1000);
        assertInstanceOf(Command.RemoveMember.class, fixture.proposals().getLast());
        assertEquals("done", write.toString());
    }

    /** The next coordinator could otherwise continue with the dropped mirror. */
    @Test
    void anExtentThatDropsAMemberWaitsForItsActivation() {
        assertWaitsForActivation(CoordinatorFixture.withoutMetadata(List.of(A, B)));
    }

    /** The resync of the other mirror depends on the recorded start of this epoch. */
    @Test
    void anExtentWithAMirrorOutOfSyncWaitsForItsActivation() {
        assertWaitsForActivation(CoordinatorFixture.withoutMetadata(List.of(A)));
    }

    private static void assertWaitsForActivation(CoordinatorFixture fixture) {
        fixture.linkReturns(A);
        fixture.pass(5000);
        assertEquals(List.of(List.of(A)), kept(fixture));
        assertEquals(List.of(), fixture.notes(Note.ExtentActivated.class));

        fixture.metadataResumes();
        fixture.pass(25);
        assertEquals(1, fixture.notes(Note.ExtentActivated.class).size());
    }

    private static List<List<MirrorId>> kept(CoordinatorFixture fixture) {
        return fixture.proposals().stream()
                .filter(Command.Activate.class::isInstance)
                .map(proposal -> ((Command.Activate) proposal).keep())
                .toList();
    }
}
