package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.SnapshotGroup;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests a coordinator's part in a group snapshot of two volumes. */
final class GroupSnapshotsTest {

    private static final SnapshotId SNAPSHOT = new SnapshotId(7);

    private final CoordinatorFixture stage =
            new CoordinatorFixture(List.of(A, B), 1L << 40, 1L << 40);

    /** Advances the coordinator until it has reported that it is ready. */
    private Command ready() {
        stage.plan(SNAPSHOT, SnapshotGroup.Stage.PLANNED);
        stage.pass(25);
        for (var mirror : List.of(A, B)) {
            var asked = only(stage.taken(mirror), MirrorRequest.ListCuts.class);
            stage.reply(mirror, new MirrorReply.Cuts(asked.id(), List.of(), 100));
        }
        stage.pass(25);
        return step(SnapshotGroup.Stage.READY);
    }

    /** Advances it until it has reported that it holds back changes. */
    private Command holding() {
        stage.advanced(ready());
        return step(SnapshotGroup.Stage.HOLDING);
    }

    private Command step(SnapshotGroup.Stage expected) {
        List<Command> told = stage.told();
        assertEquals(1, told.size(), told.toString());
        Command.AdvanceSnapshot step =
                assertInstanceOf(Command.AdvanceSnapshot.class, told.getFirst());
        assertEquals(expected, step.stage());
        return step;
    }

    /** What a mirror is sent: the first block of a change, or the snapshot. */
    private List<Object> changes() {
        return stage.changesTo(A).stream()
                .<Object>map(change ->
                        change instanceof Change.Snapshot cut ? cut.id() : change.range().first())
                .toList();
    }

    @Test
    void writesAreHeldUntilTheSnapshotPointIsSet() {
        Command ready = ready();
        CoordinatorFixture.Outcome before = stage.write(1, 1);
        stage.advanced(ready);
        Command holding = step(SnapshotGroup.Stage.HOLDING);
        CoordinatorFixture.Outcome after = stage.write(2, 1);
        CoordinatorFixture.Outcome zeroed = stage.trim(3, 1);
        assertEquals(List.of(1L), changes());
        stage.written(B);
        stage.advanced(holding);
        assertEquals(List.of(SNAPSHOT, 2L, 3L), changes());
        assertEquals("open open open", before + " " + after + " " + zeroed);
    }

    @Test
    void readsAndFlushesContinueWhileWritesAreHeld() {
        holding();
        stage.taken(A);
        stage.read(5);
        CoordinatorFixture.Outcome flush = stage.flush();
        List<MirrorRequest> sent = stage.taken(A);
        only(sent, MirrorRequest.Read.class);
        for (var mirror : List.of(A, B)) {
            var asked = mirror.equals(A) ? sent : stage.taken(mirror);
            stage.reply(
                    mirror, new MirrorReply.Flushed(only(asked, MirrorRequest.Flush.class).id()));
        }
        assertEquals("done", flush.toString());
    }

    @Test
    void abortsAfterTheTimeoutAndTakesNoLateSnapshot() {
        Command holding = holding();
        stage.write(2, 1);
        stage.pass(GroupSnapshots.MAX_HOLD.toMillis() - 50);
        assertEquals(List.of(), changes());
        stage.pass(75);
        assertEquals(List.of(2L), changes());
        Command.GiveUpSnapshot word =
                assertInstanceOf(Command.GiveUpSnapshot.class, stage.told().getFirst());
        assertEquals(SNAPSHOT, word.snapshot());
        stage.advanced(holding);
        assertEquals(List.of(), changes());
    }

    @Test
    void overlappingGroupsShareOneHoldTimeout() {
        holding();
        stage.write(2, 1);
        stage.pass(GroupSnapshots.MAX_HOLD.toMillis() - 100);
        stage.plan(new SnapshotId(8), SnapshotGroup.Stage.PLANNED);
        stage.pass(25);
        stage.advanced(step(SnapshotGroup.Stage.READY));
        step(SnapshotGroup.Stage.HOLDING);
        stage.pass(100);
        assertEquals(List.of(2L), changes());
    }

    @Test
    void releasesWritesWhenAnotherCoordinatorAborts() {
        Command holding = holding();
        stage.write(2, 1);
        stage.givenUp(holding);
        assertEquals(List.of(2L), changes());
        stage.advanced(holding);
        assertEquals(List.of(), changes());
        stage.pass(1000);
        assertEquals(List.of(), stage.told());
    }

    @Test
    void aGroupHeldByAnEarlierCoordinatorIsAborted() {
        stage.plan(SNAPSHOT, SnapshotGroup.Stage.HOLDING);
        stage.pass(25); // free space does not matter here
        assertInstanceOf(
                Command.GiveUpSnapshot.class, Objects.requireNonNull(stage.told().getFirst()));
    }
}
