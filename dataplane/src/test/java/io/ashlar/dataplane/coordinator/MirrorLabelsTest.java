package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Origin;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The tables are rebuilt from labels, so those of a deleted clone must name its snapshots' origin.
 */
final class MirrorLabelsTest {

    @Test
    void aTrimmedVolumeLabelsItsMirrorsWithTheOriginOfItsSnapshots() {
        VolumeId id = new VolumeId(3);
        Optional<Origin> origin = Optional.of(new Origin(new VolumeId(1), new SnapshotId(2), 1));
        SnapshotRow kept =
                new SnapshotRow(new SnapshotId(4), id, "kept", 512, 0, List.of())
                        .withOrigin(origin)
                        .asDeleted();
        VolumeRow volume =
                new VolumeRow(id, "v", 512, 1 << 20, List.of(), new VolumePolicy(1, 1), Lease.NEVER)
                        .asDeleted()
                        .asTrimmed();

        Lineage lineage =
                new MirrorLabels(
                                new VolumeView(
                                        volume,
                                        List.of(),
                                        Map.of(),
                                        Map.of(),
                                        List.of(kept),
                                        List.of(),
                                        false))
                        .lineage(0)
                        .orElseThrow();

        assertEquals(origin, lineage.originOf(4));
        assertEquals(Optional.empty(), lineage.origin());
    }
}
