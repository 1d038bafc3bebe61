package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a resync reports as copied, from which its remaining time is estimated. */
final class ResyncProgressTest {

    private final CoordinatorFixture fixture =
            new CoordinatorFixture(List.of(A), 1L << 40, 1L << 40);

    private int copiedBlocks() {
        return fixture.notes(Note.BlocksCopied.class).stream()
                .mapToInt(Note.BlocksCopied::blocks)
                .sum();
    }

    @Test
    void aBlockCountsOnlyWhenTheTargetHasAcknowledgedIt() {
        BlockSet stale = new BlockSet();
        stale.add(new BlockRange(0, 1));
        fixture.startCopying(stale);
        fixture.pass(100);
        long read = only(fixture.taken(A), MirrorRequest.ReadImage.class).id();
        fixture.reply(A, new MirrorReply.Image(read, CoordinatorFixture.hole(0, 0, 9)));
        long copy = only(fixture.taken(B), MirrorRequest.CopyPage.class).id();
        assertEquals(0, copiedBlocks());

        fixture.reply(B, new MirrorReply.Copied(copy));
        assertEquals(1, copiedBlocks());
    }
}
