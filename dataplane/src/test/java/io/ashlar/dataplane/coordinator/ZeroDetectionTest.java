package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Zeros that a client writes as data reach the mirrors as records without data. */
final class ZeroDetectionTest {

    private static final long PLENTY = 1L << 40;

    private final CoordinatorFixture fixture = new CoordinatorFixture(List.of(A), PLENTY, PLENTY);
    private final CoordinatorFixture.Outcome outcome = new CoordinatorFixture.Outcome();

    /** Returns blocks that are zero, except for the last byte of those with the given indexes. */
    private static byte[] blocks(int count, int... withData) {
        byte[] data = new byte[count << Blocks.SHIFT];
        Arrays.stream(withData).forEach(block -> data[((block + 1) << Blocks.SHIFT) - 1] = 1);
        return data;
    }

    private static Change zero(long first, int count) {
        return new Change.Zero(new BlockRange(first, count), false);
    }

    private static Change data(long first, byte[] bytes) {
        return new Change.Data(
                new BlockRange(first, bytes.length >>> Blocks.SHIFT), Payload.of(bytes));
    }

    @Test
    void aWriteOfOnlyZerosCarriesNoDataAndLeavesNoHole() {
        fixture.bytes().write(3 * Blocks.SIZE, blocks(1), false, outcome);
        assertEquals(List.of(zero(3, 1)), fixture.changesTo(A));
    }

    @Test
    void onlyRunsOf64KiBAreTakenOutOfOtherData() {
        fixture.bytes().write(Blocks.SIZE, blocks(50, 16, 32), false, outcome);
        assertEquals(
                List.of(zero(1, 16), data(17, blocks(17, 0, 16)), zero(34, 17)),
                fixture.changesTo(A));
    }

    @Test
    void aWriteOf64KiBIsNeverSplit() {
        fixture.bytes().write(0, blocks(16, 15), false, outcome);
        assertEquals(List.of(data(0, blocks(16, 15))), fixture.changesTo(A));
    }

    @Test
    void aPartialBlockKeepsItsOtherBytes() {
        fixture.bytes().write(0, new byte[16 * Blocks.SIZE + 512], false, outcome);
        MirrorRequest.Read read =
                CoordinatorFixture.only(fixture.taken(A), MirrorRequest.Read.class);
        fixture.reply(A, new MirrorReply.Blocks(read.id(), Payload.of(blocks(1, 0))));
        assertEquals(List.of(zero(0, 16), data(16, blocks(1, 0))), fixture.changesTo(A));
    }

    @Test
    void aSplitWriteIsAcknowledgedAfterItsLastPart() {
        fixture.bytes().write(0, blocks(17, 0), false, outcome);
        fixture.reply(A, new MirrorReply.Written(10, PLENTY));
        assertEquals("open", outcome.toString());
        fixture.reply(A, new MirrorReply.Written(11, PLENTY));
        assertEquals("done", outcome.toString());
    }

    @Test
    void aSplitFuaWriteWaitsForOneFlushOfAllParts() {
        fixture.bytes().write(0, blocks(17, 0), true, outcome);
        fixture.reply(A, new MirrorReply.Written(10, PLENTY));
        assertFalse(fixture.taken(A).stream().anyMatch(MirrorRequest.Flush.class::isInstance));
        fixture.reply(A, new MirrorReply.Written(11, PLENTY));
        CoordinatorFixture.only(fixture.taken(A), MirrorRequest.Flush.class);
        assertEquals("open", outcome.toString());
    }

    @Test
    void zerosAreDetectedBeforeEncryptionAndDataIsEncryptedForItsOwnPosition() {
        BlockCipher cipher = VolumeKey.random().cipher();
        Random random = new Random(1);
        for (int round = 0; round < 20; round++) {
            byte[] written = blocks(128, random.ints(round % 6, 0, 128).toArray());
            fixture.bytes(cipher)
                    .write(
                            5 * Blocks.SIZE,
                            written.clone(),
                            false,
                            new CoordinatorFixture.Outcome());

            byte[] stored = new byte[written.length];
            long next = 5;
            int dataBlocks = 0;
            for (Change change : fixture.changesTo(A)) {
                assertEquals(next, change.range().first());
                if (change instanceof Change.Data(BlockRange range, Payload payload)) {
                    byte[] plain = cipher.open(next, payload);
                    System.arraycopy(
                            plain, 0, stored, (int) (next - 5) << Blocks.SHIFT, plain.length);
                    dataBlocks += range.count();
                }
                next = change.range().end();
            }
            assertEquals(5 + 128, next);
            assertEquals(round % 6 == 0, dataBlocks == 0);
            assertArrayEquals(written, stored);
        }
    }
}
