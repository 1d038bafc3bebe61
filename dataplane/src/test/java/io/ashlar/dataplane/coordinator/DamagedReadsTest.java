package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A read fails only if one of its blocks has no good copy. */
final class DamagedReadsTest {

    private static final Payload CONTENT = numbered(7);

    private final CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));
    private final List<Object> results = new ArrayList<>();
    private final List<Long> repaired = new ArrayList<>();

    /** Returns blocks that all differ. */
    static Payload numbered(int count) {
        byte[] bytes = new byte[count * Blocks.SIZE];
        for (int block = 0; block < count; block++) {
            bytes[block * Blocks.SIZE] = (byte) (block + 1);
        }
        return Payload.of(bytes);
    }

    @Test
    void mirrorsThatAreDamagedInDifferentBlocksSupplyARangeTogether() {
        readWithDamage(4, 5);
        assertEquals(List.of(CONTENT), results);
        assertEquals(List.of(4L), repaired, "the local mirror, which is read first, is repaired");
    }

    @Test
    void aBlockThatIsDamagedOnAllMirrorsFailsTheReadOnce() {
        readWithDamage(4, 4);
        assertEquals(List.of(ErrorCode.CORRUPT), results);
    }

    private void readWithDamage(long onA, long onB) {
        fixture.coordinator()
                .read(0, CONTENT.blocks(), Reply.of(results::add, (code, _) -> results.add(code)));
        boolean asked = true;
        while (asked) {
            asked = answer(A, onA) || answer(B, onB);
        }
    }

    /** Returns whether the mirror had any request. */
    private boolean answer(MirrorId mirror, long damaged) {
        List<MirrorRequest> requests = fixture.taken(mirror);
        for (MirrorRequest request : requests) {
            if (request instanceof MirrorRequest.Read(long id, BlockRange range)) {
                fixture.reply(
                        mirror,
                        range.overlaps(new BlockRange(damaged, 1))
                                ? new MirrorReply.Corrupt(id, new long[] {damaged}, new long[] {1})
                                : new MirrorReply.Blocks(
                                        id, CONTENT.slice((int) range.first(), range.count())));
            } else if (request instanceof MirrorRequest.Repair repair) {
                repaired.add(repair.block());
            }
        }
        return !requests.isEmpty();
    }
}
