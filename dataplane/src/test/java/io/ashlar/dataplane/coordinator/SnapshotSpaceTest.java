package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.metadata.model.SnapshotGroup;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A snapshot gets its seq when all devices have space for it. Clients continue until then (P8). */
final class SnapshotSpaceTest {

    private static final long PLENTY = 1L << 40;
    private static final long LITTLE = 256 << 10;
    private static final SnapshotId SNAPSHOT = new SnapshotId(7);

    private final CoordinatorFixture stage = new CoordinatorFixture(List.of(A, B), PLENTY, LITTLE);

    /** Reports a snapshot's cost for a mirror, and returns the requests sent to it afterwards. */
    private List<MirrorRequest> takes(MirrorId mirror, long bytes) {
        MirrorRequest.ListCuts asked = only(stage.taken(mirror), MirrorRequest.ListCuts.class);
        stage.reply(mirror, new MirrorReply.Cuts(asked.id(), List.of(), bytes));
        return stage.taken(mirror);
    }

    @Test
    void aSnapshotIsTakenOnceTheFullestDeviceHasSpace() {
        stage.plan(SNAPSHOT);
        stage.pass(25);
        takes(A, LITTLE + 1);
        takes(B, LITTLE + 1);
        stage.pass(100);
        assertEquals(List.of(), stage.taken(B));

        CoordinatorFixture.Outcome written = stage.write(0, 1);
        stage.written(A);
        stage.written(B);
        assertEquals("done", written.toString());
        stage.taken(A);
        stage.taken(B);

        stage.pass(1000); // space may have been freed, so it is queried again
        takes(A, LITTLE + 1);
        takes(B, LITTLE);
        stage.pass(25);
        MirrorRequest.Write cut = only(stage.taken(B), MirrorRequest.Write.class);
        assertEquals(SNAPSHOT, assertInstanceOf(Change.Snapshot.class, cut.record().change()).id());
        assertEquals(Optional.empty(), stage.resigned());
    }

    /** The other volume may take as much of the same device. */
    @Test
    void eachVolumeOfAGroupNeedsSpaceForTheWholeGroup() {
        stage.plan(SNAPSHOT, SnapshotGroup.Stage.PLANNED);
        stage.pass(25);
        takes(A, LITTLE / 2 + 1);
        takes(B, LITTLE / 2 + 1);
        stage.pass(100);
        assertEquals(List.of(), stage.told());

        stage.pass(1000);
        takes(A, LITTLE / 2);
        takes(B, LITTLE / 2);
        stage.pass(25);
        assertEquals(1, stage.told().size());
    }
}
