package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.api.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests disks that hang without an error. The mirror still renews its read leases and answers
 * requests that need no disk.
 */
final class HungDisksTest {

    private static final long PLENTY = 1L << 40;

    private static BlockSet block(long block) {
        return TestValues.blocks(new BlockRange(block, 1));
    }

    @Test
    void aReadGoesToAnotherMirrorAndTheNextGoThereAtOnce() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY);
        List<Payload> answer = fixture.read(7);
        only(fixture.taken(A), MirrorRequest.Read.class);
        fixture.taken(B);

        fixture.pass(1100);
        var again = only(fixture.taken(B), MirrorRequest.Read.class);
        fixture.reply(B, new MirrorReply.Blocks(again.id(), Payload.zeros(1)));
        assertEquals(1, answer.size());

        fixture.read(8);
        var next = only(fixture.taken(B), MirrorRequest.Read.class);
        fixture.reply(B, new MirrorReply.Blocks(next.id(), Payload.zeros(1)));
        fixture.pass(5000); // it may have recovered
        fixture.read(9);
        only(fixture.taken(A), MirrorRequest.Read.class);
    }

    /** The write waits for the page, the page for the disk. */
    @Test
    void aWriteDoesNotWaitForACopyThatWaitsForADisk() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A), PLENTY, PLENTY);
        fixture.pass(50);
        fixture.startCopying(block(600));
        only(fixture.taken(A), MirrorRequest.ReadImage.class);
        fixture.write(601, 1);
        assertEquals(List.of(), fixture.writesTo(A));

        fixture.pass(1100);
        assertEquals(List.of(601L), fixture.writesTo(A));
    }

    /** The target may have gigabytes to sync, or its disk may hang. */
    @Test
    void aFlushDoesNotWaitForAMirrorThatHasYetToSyncWhatWasCopied() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A), PLENTY, PLENTY);
        fixture.pass(50);
        fixture.startCopying(block(600));
        var read = only(fixture.taken(A), MirrorRequest.ReadImage.class);
        fixture.reply(
                A, new MirrorReply.Image(read.id(), CoordinatorFixture.hole(2, 600 - 512, 9)));
        var copy = only(fixture.taken(B), MirrorRequest.CopyPage.class);
        fixture.reply(B, new MirrorReply.Copied(copy.id()));
        fixture.pass(50);

        var sync = only(fixture.taken(B), MirrorRequest.Flush.class);

        CoordinatorFixture.Outcome flush = fixture.writeThrough(3);
        fixture.written(A);
        fixture.answerFlush(A);
        assertEquals("done", flush.toString());

        fixture.reply(B, new MirrorReply.Flushed(sync.id()));
        only(fixture.taken(B), MirrorRequest.JoinReady.class);
    }

    /** B lacks the previous epoch's last change, and its disk hangs during the roll-forward. */
    @Test
    void aTakeoverExcludesAMirrorThatCannotBeRolledForward() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY, 8);
        var tail = only(fixture.taken(A), MirrorRequest.ReadTail.class);
        fixture.reply(
                A,
                new MirrorReply.Tail(
                        tail.id(),
                        List.of(
                                new JournalRecord.Write(
                                        new Position(1, 9),
                                        new Change.Zero(new BlockRange(0, 1), true),
                                        0))));
        only(fixture.taken(B), MirrorRequest.Write.class);
        assertEquals(List.of(), fixture.proposals());

        fixture.pass(5200);
        var activate = assertInstanceOf(Command.Activate.class, fixture.proposals().getFirst());
        assertEquals(List.of(A), activate.keep());
        assertEquals(10, activate.firstSeq());
    }

    /** Only B has its last change, so that change was never acknowledged. */
    @Test
    void aTakeoverExcludesAMirrorThatDoesNotSendItsTail() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A, B), PLENTY, PLENTY, 10);
        only(fixture.taken(B), MirrorRequest.ReadTail.class);
        fixture.pass(5200);
        var activate = assertInstanceOf(Command.Activate.class, fixture.proposals().getFirst());
        assertEquals(List.of(A), activate.keep());
        assertEquals(10, activate.firstSeq());
    }
}
