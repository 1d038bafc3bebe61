package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.catalog.rules.Placement;
import io.ashlar.metadata.model.Counters;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.List;

/** The rows of a volume's new extents, and the locations of their mirrors. */
record NewExtents(List<ExtentRow> extents, List<LocationRow> locations) {

    /**
     * Places the extents of a volume, starting at an index.
     *
     * @param from the index of the first new extent
     * @param next the counters from which the mirror ids are allocated; the extent ids are already
     *     in the volume's row
     * @throws Refusal if there are too few servers, or they have too little capacity
     */
    static NewExtents from(int from, VolumeRow volume, Counters next, Placement placement) {

        VolumePolicy initial = placement.initial(volume.name(), volume.policy());
        List<ExtentRow> extents = new ArrayList<>();
        List<LocationRow> locations = new ArrayList<>();
        long mirror = next.nextMirror();
        for (int i = from; i < volume.extents().size(); i++) {
            List<MirrorId> mirrors = new ArrayList<>();
            for (DeviceRow d : placement.place(volume.name(), initial, volume.extentSize(i))) {
                MirrorId id = new MirrorId(mirror++);
                mirrors.add(id);
                locations.add(new LocationRow(id, volume.extents().get(i), d.server(), d.id()));
            }
            extents.add(ExtentRow.born(volume.extents().get(i), volume.id(), i, mirrors));
        }
        return new NewExtents(extents, locations);
    }
}
