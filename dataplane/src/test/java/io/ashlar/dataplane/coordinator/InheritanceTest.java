package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.TestValues.blocks;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.model.Verdict;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A clone reads from its origin the blocks that it has never changed. */
final class InheritanceTest implements BlockSource {

    private static final byte INHERITED = 7;
    private static final byte OWN = 9;

    private final CoordinatorFixture fixture = CoordinatorFixture.cloneOf(this);
    private boolean corrupt;
    private BlockSet lost = blocks();

    @Override
    public void read(long first, int count, Reply<Payload> reply) {
        if (corrupt || LongStream.range(first, first + count).anyMatch(lost::contains)) {
            reply.failed(ErrorCode.CORRUPT, "no mirror can read it");
        } else {
            reply.done(filled(count, INHERITED));
        }
    }

    @Override
    public void survey(long first, int count, Reply<byte[]> reply) {
        byte[] kinds = new byte[count];
        Arrays.fill(kinds, PageImage.DATA);
        reply.done(kinds);
    }

    private static Payload filled(int count, byte value) {
        return Payload.of(TestValues.filled(value, count << Blocks.SHIFT));
    }

    /** A mirror lists what it has ever changed. */
    private void lists(MirrorId mirror, BlockSet changed) {
        var list = CoordinatorFixture.only(fixture.taken(mirror), MirrorRequest.ListChanged.class);
        assertEquals(0, list.after());
        fixture.reply(mirror, new MirrorReply.Changed(list.id(), changed));
    }

    /** The one read that A was sent is answered with its own content. */
    private void answers() {
        var read = CoordinatorFixture.only(fixture.taken(A), MirrorRequest.Read.class);
        fixture.reply(A, new MirrorReply.Blocks(read.id(), filled(read.range().count(), OWN)));
    }

    private static String told(List<Payload> answers) {
        StringBuilder text = new StringBuilder();
        for (Payload payload : answers) {
            for (int i = 0; i < payload.blocks(); i++) {
                text.append(payload.bytes()[i << Blocks.SHIFT]);
            }
        }
        return text.toString();
    }

    @Test
    void readsWaitUntilAllMembersHaveListedWhatTheyChanged() {
        List<Payload> answer = fixture.read(3);
        fixture.pass(25);
        lists(A, blocks());
        assertEquals("", told(answer));
        lists(B, blocks());
        fixture.pass(25);
        assertEquals("7", told(answer));
    }

    @Test
    void aLostBlockOfTheOriginDoesNotFailAReadOnceTheCloneHasOverwrittenIt() {
        fixture.pass(25);
        lists(A, blocks(new BlockRange(1, 1)));
        lists(B, blocks(new BlockRange(1, 1)));
        lost = blocks(new BlockRange(1, 1));

        List<Payload> answer = fixture.read(0, 3);
        var own = (MirrorRequest.Read) fixture.taken(A).getLast();
        fixture.reply(A, new MirrorReply.Blocks(own.id(), filled(own.range().count(), OWN)));

        assertEquals("797", told(answer));
    }

    @Test
    void aFlattenNamesAnUnreadablePageUntilItRetries() {
        fixture.pass(25);
        lists(A, blocks());
        lists(B, blocks());
        corrupt = true;
        OriginCopy copy =
                new OriginCopy(
                        fixture.bytes(),
                        Blocks.SIZE,
                        new CopyBudget(1 << 30, fixture.now(), new ListPermits()),
                        FlattenPermit.UNMANAGED,
                        fixture::now,
                        () -> {});

        run(copy, 10);
        assertEquals(OptionalLong.of(0), copy.unreadablePage());

        corrupt = false;
        run(copy, 60);
        assertEquals(OptionalLong.empty(), copy.unreadablePage());
    }

    /** A permit whose verdict the test sets. */
    private static final class Permit implements FlattenPermit {
        Verdict verdict = new Verdict.Waiting();
        List<Long> asked = List.of();
        Optional<ToIntFunction<byte[]>> size = Optional.empty();

        @Override
        public Optional<ToIntFunction<byte[]>> storedSize() {
            return size;
        }

        @Override
        public Verdict ask(List<Long> bytesByExtent) {
            asked = bytesByExtent;
            return verdict;
        }

        @Override
        public void release() {
            asked = List.of();
        }
    }

    @Test
    void aFlattenAsksForTheCompressedSizeWhileTheCloneIsCompressed() {
        fixture.pass(25);
        lists(A, blocks());
        lists(B, blocks());
        Permit permit = new Permit();
        CopyBudget budget = new CopyBudget(1 << 30, fixture.now(), new ListPermits());
        OriginCopy copy =
                new OriginCopy(
                        fixture.bytes(), 64 * Blocks.SIZE, budget, permit, fixture::now, () -> {});

        permit.size = Optional.of(block -> block[0] == INHERITED ? 1024 : Blocks.SIZE);
        run(copy, 5);
        assertEquals(List.of(64L * 1024), permit.asked);

        permit.size = Optional.empty();
        run(copy, 2);
        assertEquals(List.of(64L * Blocks.SIZE), permit.asked);
    }

    @Test
    void aFlattenWritesOnlyWithAGrantAndAboveTheHeadroom() {
        fixture.pass(25);
        lists(A, blocks());
        lists(B, blocks());
        Permit permit = new Permit();
        CopyBudget budget = new CopyBudget(1 << 30, fixture.now(), new ListPermits());
        OriginCopy copy =
                new OriginCopy(
                        fixture.bytes(), Blocks.SIZE, budget, permit, fixture::now, () -> {});

        assertEquals(0, run(copy, 5));
        assertEquals(List.of((long) Blocks.SIZE), permit.asked);

        fixture.room(B, 1 << 20);
        fixture.pass(1000);
        permit.verdict = new FlattenPermit.Verdict.Granted(1 << 20);
        assertEquals(0, run(copy, 5));

        fixture.room(B, 2 << 20);
        assertEquals(2, run(copy, 5));
        copy.stop();
        assertEquals(List.of(), permit.asked);
    }

    /**
     * Runs a copy for some seconds, while the mirrors report every block as unwritten. Returns the
     * number of writes that they received.
     */
    private int run(OriginCopy copy, int seconds) {
        int writes = 0;
        for (int i = 0; i < seconds; i++) {
            copy.tick();
            fixture.pass(1000);
            for (MirrorId mirror : List.of(A, B)) {
                for (MirrorRequest request : fixture.taken(mirror)) {
                    writes += request instanceof MirrorRequest.Write ? 1 : 0;
                    if (request instanceof MirrorRequest.ListRuns survey) {
                        fixture.reply(
                                mirror,
                                new MirrorReply.Runs(
                                        survey.id(),
                                        BlockRuns.of(new byte[survey.query().range().count()])));
                    }
                }
            }
        }
        return writes;
    }

    @Test
    void aReadMergesInheritedAndOwnBlocks() {
        fixture.pass(25);
        lists(A, blocks(new BlockRange(4, 2)));
        lists(B, blocks(new BlockRange(4, 2)));
        List<Payload> answer = fixture.read(3, 4);
        answers();
        assertEquals("7997", told(answer));
    }

    @Test
    void aBlockListedByOnlyOneMemberIsStillInherited() {
        fixture.pass(25);
        lists(A, blocks(new BlockRange(0, 256)));
        lists(B, blocks(new BlockRange(4, 1)));
        List<Payload> answer = fixture.read(3, 2);
        answers();
        assertEquals("79", told(answer));
    }

    @Test
    void writtenAndTrimmedBlocksAreNoLongerInherited() {
        fixture.pass(25);
        lists(A, blocks());
        lists(B, blocks());
        fixture.write(0, 1);
        CoordinatorFixture.Outcome last = fixture.trim(2, 1);
        fixture.written(A);
        fixture.written(B);
        assertEquals("done", last.toString());
        fixture.taken(A);
        List<Payload> answer = fixture.read(0, 4);
        answers();
        assertEquals("9797", told(answer));
    }

    @Test
    void aFlattenedCloneReadsOnlyFromItsMirrors() {
        fixture.pass(25);
        lists(A, blocks());
        lists(B, blocks());
        fixture.standsAlone();
        List<Payload> answer = fixture.read(0);
        answers();
        assertEquals("9", told(answer));
    }
}
