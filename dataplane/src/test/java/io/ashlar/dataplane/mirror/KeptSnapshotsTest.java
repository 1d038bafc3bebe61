package io.ashlar.dataplane.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The list of snapshots reaches only the devices that need it. */
final class KeptSnapshotsTest implements MirrorPort {

    private static final VolumeId VOLUME = new VolumeId(2);
    private static final SnapshotId MONDAY = new SnapshotId(5);
    private static final SnapshotId TUESDAY = new SnapshotId(6);

    private final List<StoreRequest> asked = new ArrayList<>();

    private Mirror mirror(SnapshotId... snapshots) {
        MirrorLabel label = TestValues.label(VOLUME, 3);
        Position last = new Position(1, 9);
        List<Cut> cuts = List.of(snapshots).stream().map(id -> new Cut(id, last)).toList();
        return Mirror.recovered(
                new StoredMirror(
                        new MirrorId(4), label, Standing.NEW, last, new BlockSet(), cuts, 0),
                Timing.DEFAULT,
                this);
    }

    @Test
    void aMirrorKeepsTheSnapshotsOfItsVolume() {
        Map<VolumeId, Set<SnapshotId>> listed =
                Map.of(VOLUME, Set.of(TUESDAY), new VolumeId(7), Set.of(MONDAY));
        mirror(MONDAY, TUESDAY).keepSnapshots(listed, KnownIds.below(8));
        assertEquals(
                List.of(new StoreRequest.KeepSnapshots(Set.of(TUESDAY), KnownIds.below(8))), asked);
    }

    @Test
    void aVolumeThatIsNotListedHasNone() {
        mirror(MONDAY).keepSnapshots(Map.of(), KnownIds.below(8));
        assertEquals(List.of(new StoreRequest.KeepSnapshots(Set.of(), KnownIds.below(8))), asked);
    }

    @Test
    void aMirrorWithoutSnapshotsSendsNoStoreRequest() {
        mirror().keepSnapshots(Map.of(VOLUME, Set.of(MONDAY)), KnownIds.below(8));
        assertEquals(List.of(), asked);
    }

    @Test
    void aMirrorDropsOnlyTheDeletedSnapshotsOfItsVolume() {
        Set<SnapshotId> ended =
                Set.of(new SnapshotId(9), new SnapshotId(3), new SnapshotId(4), TUESDAY);
        mirror(MONDAY, TUESDAY)
                .dropSnapshots(Map.of(VOLUME, ended, new VolumeId(7), Set.of(MONDAY)));

        StoreRequest.KeepSnapshots keep = (StoreRequest.KeepSnapshots) asked.getFirst();
        assertEquals(Set.of(), keep.keep());
        assertEquals(
                List.of(3L, 4L, 6L, 9L),
                LongStream.range(0, 20).filter(keep.known()::has).boxed().toList());
    }

    @Test
    void aDeletionInAnotherVolumeDoesNotReachTheDevice() {
        mirror(MONDAY).dropSnapshots(Map.of(new VolumeId(7), Set.of(TUESDAY)));

        assertEquals(List.of(), asked);
    }

    @Override
    public long now() {
        return 0;
    }

    @Override
    public void say(long link, FromMirror reply) {}

    @Override
    public void submit(StoreRequest request, Consumer<StoreAnswer> answer) {
        asked.add(request);
    }

    @Override
    public long roomBytes() {
        return 1 << 30;
    }

    @Override
    public void wakeAt(long nanos) {}
}
