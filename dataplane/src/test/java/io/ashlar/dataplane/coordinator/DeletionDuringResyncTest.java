package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.model.SnapshotGroup;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A source that drops a deleted snapshot during a resync leaves its old versions out of the pages.
 * A target that kept the snapshot would return other bytes for it.
 */
final class DeletionDuringResyncTest {

    private static final Cut MONDAY = new Cut(new SnapshotId(4), new Position(1, 3));
    private static final Cut TUESDAY = new Cut(new SnapshotId(5), new Position(1, 6));
    private static final PageImage PAGE = CoordinatorFixture.hole(0, 0, 9);

    private final CoordinatorFixture stage = new CoordinatorFixture(List.of(A), 1L << 40, 1L << 40);

    @BeforeEach
    void theVolumeHasSnapshots() {
        stage.linkBreaks(B);
        stage.plan(TUESDAY.snapshot(), SnapshotGroup.Stage.CUT);
        stage.pass(0);
        stage.taken(A);
        stage.taken(B);
        stage.linkReturns(B);
        stage.pass(0);
    }

    /** Answers a resync's list requests, and returns the snapshot points sent to the target. */
    private List<Cut> start() {
        BlockSet changed = TestValues.blocks(new BlockRange(0, 1));
        List<MirrorRequest> atSource = stage.taken(A);
        long atTarget = only(stage.taken(B), MirrorRequest.ListChanged.class).id();
        stage.reply(B, new MirrorReply.Changed(atTarget, changed));
        stage.reply(
                A,
                new MirrorReply.Changed(
                        only(atSource, MirrorRequest.ListChanged.class).id(), changed));
        stage.listNoZeros(A, atSource);
        listCuts(atSource, MONDAY, TUESDAY);
        var start = only(stage.taken(B), MirrorRequest.StartResync.class);
        stage.reply(B, new MirrorReply.Copied(start.id()));
        return start.cuts().orElseThrow();
    }

    private void listCuts(List<MirrorRequest> requests, Cut... cuts) {
        requests.stream()
                .filter(MirrorRequest.ListCuts.class::isInstance)
                .map(request -> ((MirrorRequest.ListCuts) request).id())
                .forEach(id -> stage.reply(A, new MirrorReply.Cuts(id, List.of(cuts), 0)));
    }

    private void readPage(List<MirrorRequest> requests) {
        stage.reply(
                A, new MirrorReply.Image(only(requests, MirrorRequest.ReadImage.class).id(), PAGE));
    }

    @Test
    void aPageIsCopiedWhenItsSourceStillHasEverySnapshot() {
        assertEquals(List.of(MONDAY, TUESDAY), start());

        List<MirrorRequest> fetch = stage.taken(A);
        listCuts(fetch, MONDAY, TUESDAY);
        readPage(fetch);

        assertEquals(PAGE, only(stage.taken(B), MirrorRequest.CopyPage.class).image());
    }

    @Test
    void otherwiseTheTargetDropsTheSnapshotFirst() {
        start();

        List<MirrorRequest> fetch = stage.taken(A);
        readPage(fetch);
        listCuts(fetch, TUESDAY);
        assertEquals(List.of(), stage.taken(B));

        stage.pass(50);
        assertEquals(List.of(TUESDAY), start(), "also if a member still lists it");
    }

    /** Otherwise frequent snapshot deletions could use up the whole budget of a slow resync. */
    @Test
    void aDiscardedPageDoesNotCountAgainstTheCopyRate() {
        stage.limitCopyRate(Blocks.SIZE);
        start();
        listCuts(stage.taken(A), TUESDAY);

        stage.pass(50);
        start();

        List<MirrorRequest> fetch = stage.taken(A);
        listCuts(fetch, TUESDAY);
        readPage(fetch);
        assertEquals(PAGE, only(stage.taken(B), MirrorRequest.CopyPage.class).image());
    }
}
