package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.catalog.periodic.SpaceRelief;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.KnownSizes;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Checks that a snapshot which was taken ends only if the operator deletes it. In the runs with
 * scheduled snapshots, it also runs the leader's {@link SpaceRelief} on invented reports: every
 * device is full, and deleting any one snapshot would end that.
 */
final class SnapshotsAreKept implements Checker {

    private static final String NAME = "no snapshot ends unasked";
    private static final long DEVICE_BYTES = 1L << 30;
    private static final long SNAPSHOT_BYTES = DEVICE_BYTES / 16;

    /** The task's clock runs this much faster, because a shortage must last longer than a run. */
    private static final int SPEED_UP = 100;

    private final World world;
    private final SpaceRelief relief = new SpaceRelief();
    private List<SnapshotRow> kept = List.of();

    SnapshotsAreKept(World world) {
        this.world = world;
    }

    @Override
    public void sampled() {
        List<SnapshotRow> now =
                tables().snapshots().rows().stream()
                        .filter(row -> row.taken() && !row.deleted())
                        .toList();
        for (SnapshotRow row : kept) {
            if (now.stream().noneMatch(row::sameAs) && !world.snapshotter().hasDeleted(row)) {
                throw new Violation(NAME, row + " is gone");
            }
        }
        kept = now;
        if (world.snapshotter().usesSchedules() && !world.metadata().isDown()) {
            relief.due(tables(), fullDevices(), world.eventQueue().now() * SPEED_UP)
                    .forEach(world.metadata()::own);
        }
    }

    private LeaderView fullDevices() {
        Map<ServerId, ServerReport> reports = new HashMap<>();
        for (DeviceRow device : tables().devices().rows()) {
            var space = new ServerReport.DeviceSpace(device.id(), DEVICE_BYTES, 0);
            reports.put(
                    device.server(),
                    new ServerReport("", List.of(), List.of(space))
                            .withLevel(ServerReport.LEVEL)
                            .withLoad(ServerLoad.NONE.withSizes(new Sizes())));
        }
        return LeaderView.of(reports, Set.of(), Map.of(), 0);
    }

    /** Each snapshot has data of its own in every mirror. */
    private final class Sizes implements KnownSizes {
        @Override
        public Optional<MirrorSpace> find(MirrorId mirror) {
            List<SnapshotId> snapshots =
                    Views.snapshots(tables(), world.row(world.extentOf(mirror)).volume()).stream()
                            .filter(SnapshotRow::taken)
                            .map(SnapshotRow::id)
                            .toList();
            List<MirrorSpace.Span> spans =
                    IntStream.range(0, snapshots.size())
                            .mapToObj(i -> new MirrorSpace.Span(i, i, SNAPSHOT_BYTES))
                            .toList();
            return Optional.of(new MirrorSpace(mirror, true, snapshots, spans));
        }

        @Override
        public Set<DeviceId> listed() {
            return tables().devices().rows().stream()
                    .map(DeviceRow::id)
                    .collect(Collectors.toSet());
        }
    }

    private TablesView tables() {
        return world.metadata().tables();
    }
}
