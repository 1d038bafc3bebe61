package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A client abandons changes at the coordinator and attaches again (P3). What it reads from then on
 * must be final, or its cache and its disk would disagree.
 */
final class ReattachOrderingTest {

    private static final long PLENTY = 1L << 40;

    private final CoordinatorFixture fixture = new CoordinatorFixture(List.of(A), PLENTY, PLENTY);
    private final ByteAccess bytes = fixture.bytes();

    private final CoordinatorFixture.Outcome left = new CoordinatorFixture.Outcome();
    private final CoordinatorFixture.Outcome settled = new CoordinatorFixture.Outcome();

    /** A mirror answers the one read that it was asked. */
    private void answerRead() {
        MirrorRequest.Read read = only(fixture.taken(A), MirrorRequest.Read.class);
        fixture.reply(A, new MirrorReply.Blocks(read.id(), Payload.zeros(read.range().count())));
    }

    private CoordinatorFixture.Outcome readBytes(long offset) {
        CoordinatorFixture.Outcome outcome = new CoordinatorFixture.Outcome();
        bytes.read(offset, 512, Reply.then(_ -> outcome.done(Done.DONE), outcome));
        return outcome;
    }

    /** Its read may never complete, because all mirrors of its extent may be down. */
    @Test
    void aPendingReadModifyWriteDoesNotDelayAnAttach() {
        bytes.write(Blocks.SIZE + 512, new byte[512], false, left);
        bytes.settle(settled);
        assertEquals("done", settled.toString());
        assertEquals("open", left.toString());
    }

    @Test
    void aReadAfterReattachingIsOrderedAfterThePendingWrite() {
        bytes.write(Blocks.SIZE + 512, new byte[512], false, left);
        bytes.settle(settled);
        CoordinatorFixture.Outcome read = readBytes(Blocks.SIZE);
        answerRead(); // for the write: nothing else was asked of the mirror
        assertEquals(List.of(1L), fixture.writesTo(A));
        fixture.pass(50);
        assertEquals(List.of(), fixture.taken(A));

        fixture.reply(A, new MirrorReply.Written(10, PLENTY));
        answerRead(); // only now it was asked
        assertEquals("done", read.toString());
    }

    @Test
    void aTrimBehindThePendingWriteKeepsItsOrder() {
        bytes.write(Blocks.SIZE + 512, new byte[512], false, left);
        bytes.zero(Blocks.SIZE, Blocks.SIZE, true, false, new CoordinatorFixture.Outcome());
        bytes.settle(settled);
        readBytes(Blocks.SIZE);
        answerRead();
        assertEquals(List.of(1L, 1L), fixture.writesTo(A));
    }

    /** Its mirrors may have accepted a later coordinator that is already serving. */
    @Test
    void anAttachWaitsForValidReadLeases() {
        fixture.dies(A);
        fixture.freeze(2000);
        bytes.settle(settled);
        fixture.pass(100);
        assertEquals("open", settled.toString());
        fixture.lives(A);
        fixture.pass(1000);
        assertEquals("done", settled.toString());
    }
}
