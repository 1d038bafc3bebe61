package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when a resynced mirror may become a member. */
final class JoiningTest {

    /**
     * B cannot replay changes from before its resync. If it were a member while A lacks such a
     * change, the next takeover would conclude that A has lost it (H24).
     */
    @Test
    void aMirrorJoinsOnceWritesFromBeforeItsResyncAreCommitted() {
        CoordinatorFixture fixture = new CoordinatorFixture(List.of(A), 1L << 40, 1L << 40);
        long written = Blocks.PER_PAGE;
        fixture.pass(50);
        fixture.write(written, 1);
        BlockSet changed = TestValues.blocks(new BlockRange(0, 1));
        fixture.startCopying(changed);
        fixture.write(written, 1); // B has this one, and needs no copy of the block

        var read = only(fixture.taken(A), MirrorRequest.ReadImage.class);
        fixture.reply(A, new MirrorReply.Image(read.id(), CoordinatorFixture.hole(0, 0, 9)));
        var copy = only(fixture.taken(B), MirrorRequest.CopyPage.class);
        fixture.reply(B, new MirrorReply.Copied(copy.id()));
        fixture.pass(50);
        fixture.reply(B, new MirrorReply.Written(11, 1L << 40));
        assertEquals(List.of(), fixture.taken(B));

        fixture.reply(A, new MirrorReply.Written(10, 1L << 40));
        fixture.answerFlush(B);
        var join = only(fixture.taken(B), MirrorRequest.JoinReady.class);
        fixture.reply(B, new MirrorReply.Ready(join.id()));
        fixture.pass(0);

        // Without the roster, B would look like an unfinished first copy during its next resync.
        var member = only(fixture.taken(B), MirrorRequest.Member.class);
        assertEquals(List.of(A, B), member.roster().inSync());
    }
}
