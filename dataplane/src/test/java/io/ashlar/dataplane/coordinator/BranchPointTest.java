package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.OverrideRecord;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Tests H11 after an override that promotes a mirror which had diverged from the other mirrors. The
 * new epoch must start in the history at the point of divergence. Otherwise a returning mirror
 * would appear to share the changes that only the promoted mirror has.
 */
final class BranchPointTest implements QuietPort {

    private static final MirrorId LOST = new MirrorId(1);
    private static final MirrorId CHOSEN = new MirrorId(2);
    private static final ServerId SERVER = new ServerId("s");
    private static final long EPOCH = 5;
    private static final PageImage NEVER_WRITTEN = CoordinatorFixture.hole(0, 7, 0);

    private final List<Command.Activate> proposed = new ArrayList<>();
    private final BlockSet stale = new BlockSet();
    private final List<Long> adopted = new ArrayList<>();
    private Optional<BlockSource> origin = Optional.empty();
    private final ArrayDeque<ToMirror> asked = new ArrayDeque<>();
    private long now;

    /** The first seq of the new epoch when the promoted mirror ends at this position. */
    private long beginsAt(Position end, List<EpochStart> history) {
        ExtentRow born = ExtentRow.born(new ExtentId(3), new VolumeId(2), 0, List.of(LOST, CHOSEN));
        ExtentRow row =
                born.withInSync(List.of(LOST))
                        .withHistory(history, 0)
                        .withOverride(
                                new OverrideRecord(
                                        4, 2, List.of(CHOSEN), List.of(LOST), "op", "lost", 1));
        VolumeRow volume = TestValues.volume(row, 1 << 20, new VolumePolicy(2, 1));
        Map<MirrorId, LocationRow> places =
                Map.of(
                        CHOSEN,
                        new LocationRow(CHOSEN, row.id(), SERVER, new DeviceId(new UUID(9, 2))),
                        LOST,
                        new LocationRow(
                                LOST,
                                row.id(),
                                new ServerId("gone"),
                                new DeviceId(new UUID(9, 1))));
        VolumeCoordinator coordinator =
                new VolumeCoordinator(
                        TestValues.CLUSTER,
                        EPOCH,
                        new VolumeView(
                                volume,
                                List.of(row),
                                places,
                                Map.of(),
                                List.of(),
                                List.of(),
                                false),
                        SERVER,
                        Timing.DEFAULT,
                        new CopyBudget(1 << 30, now, new ListPermits()),
                        this,
                        origin);
        coordinator.link(SERVER, true);
        for (int i = 0; i < 200 && proposed.isEmpty(); i++) {
            now += 25_000_000;
            coordinator.tick();
            while (!asked.isEmpty()) {
                answer(coordinator, asked.remove(), end);
            }
        }
        return proposed.getFirst().firstSeq();
    }

    private void answer(VolumeCoordinator to, ToMirror message, Position end) {
        MirrorReply reply =
                switch (message.request()) {
                    case MirrorRequest.Fence _ ->
                            new MirrorReply.Fenced(end, false, new BlockSet(stale), 0, 1L << 40);
                    case MirrorRequest.ReadImage read when origin.isPresent() ->
                            new MirrorReply.Image(read.id(), NEVER_WRITTEN);
                    case MirrorRequest.ReadImage read ->
                            new MirrorReply.Corrupt(read.id(), new long[] {7}, new long[] {2});
                    case MirrorRequest.CopyPage copy -> {
                        Arrays.stream(copy.image().seqs()).forEach(adopted::add);
                        yield new MirrorReply.Copied(copy.id());
                    }
                    case MirrorRequest.Ask ask -> new MirrorReply.Promised(ask.id(), 1L << 40);
                    case MirrorRequest.Flush flush -> new MirrorReply.Flushed(flush.id());
                    default -> throw new AssertionError(message.toString());
                };
        to.received(new FromMirror(message.mirror(), message.epoch(), message.conn(), reply));
    }

    @Test
    void theHistoryBeginsWhereTheChosenMirrorBranchedOff() {
        List<EpochStart> history = List.of(new EpochStart(1, 1), new EpochStart(3, 6));
        assertEquals(6, beginsAt(new Position(1, 9), history));
    }

    @Test
    void theHistoryGoesOnBehindAMirrorThatHasNoTailOfItsOwn() {
        List<EpochStart> history = List.of(new EpochStart(1, 1), new EpochStart(3, 6));
        assertEquals(5, beginsAt(new Position(1, 4), history));
    }

    /**
     * Each other mirror may hold a different version of the block. A returning mirror must be
     * resynced from the first change, or two mirrors would differ for ever.
     */
    @Test
    void withAStaleBlockThatCannotBeReadTheChosenMirrorSharesNothing() {
        stale.add(new BlockRange(7, 1));
        assertEquals(1, beginsAt(new Position(1, 4), List.of(new EpochStart(1, 1))));
    }

    /** With a seq it would be the clone's own, and read as zeros. */
    @Test
    void blocksMissingOnAClonesChosenMirrorAreReadFromTheOrigin() {
        origin = Optional.of(new InheritanceTest());
        stale.add(new BlockRange(7, 1));
        assertEquals(1, beginsAt(new Position(1, 4), List.of(new EpochStart(1, 1))));
        assertEquals(List.of(0L), adopted);
    }

    /** No block is stale then, and the formerly stale ones still have their old seq. */
    @Test
    void aCloneSharesNothingEitherWhenACoordinatorDiedAfterThat() {
        origin = Optional.of(new InheritanceTest());
        assertEquals(1, beginsAt(new Position(1, 4), List.of(new EpochStart(1, 1))));
    }

    // ---- CoordinatorPort ----

    @Override
    public long now() {
        return now;
    }

    @Override
    public void send(ServerId server, ToMirror message) {
        asked.add(message);
    }

    @Override
    public void propose(Command.MemberChange change) {
        if (change instanceof Command.Activate activate) {
            proposed.add(activate);
        }
    }
}
