package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.catalog.rules.SpaceRule.Work;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeRow;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Chooses the devices for the new mirrors of existing extents: {@link Placement} ranks those that
 * have the space by the {@link SpaceRule}. Each choice reserves its space. Not thread-safe.
 */
public record CopyTargets(Placement placement, SpaceRule space) {

    private static final Set<Work> ALL = Set.of(Work.values());

    /** An extent's last copy comes before flattens, which pause if the space is then too little. */
    private static final Set<Work> BEFORE_LAST_COPY = Set.of(Work.REWRITE, Work.RESYNC, Work.MOVE);

    /** The outcome of a search for a device. */
    public sealed interface Choice {

        /** A device, on which these bytes are now reserved. */
        record Found(DeviceId device, long bytes) implements Choice {}

        /** Devices qualify, but none has the space. The emptiest of them is named. */
        record NoSpace(DeviceId closest, long bytes) implements Choice {}

        /** No device qualifies, regardless of its free space. */
        record NoDevice() implements Choice {}
    }

    /**
     * Chooses the device for another mirror of an extent.
     *
     * @param staying the extent's other mirrors
     * @param lastCopy whether only one server has a reachable copy of the extent
     * @param holding a device that needs no space, because it could keep the mirror that it has
     */
    public Choice choose(
            VolumeRow volume,
            ExtentRow row,
            List<MirrorId> staying,
            boolean lastCopy,
            Optional<DeviceId> holding) {
        long bytes = space.copyBytes(row);
        Set<Work> honoured = lastCopy ? BEFORE_LAST_COPY : ALL;
        Set<DeviceId> tooFull = new HashSet<>();
        Optional<DeviceRow> target =
                placement.placeBeside(
                        volume.policy(),
                        staying,
                        volume.extentSize(row.index()),
                        device -> {
                            boolean fits =
                                    holding.equals(Optional.of(device))
                                            || bytes <= space.available(device, honoured);
                            if (!fits) {
                                tooFull.add(device);
                            }
                            return fits;
                        });
        if (target.isPresent()) {
            DeviceId device = target.get().id();
            long needed = holding.equals(Optional.of(device)) ? 0 : bytes;
            space.reserve(Work.RESYNC, device, needed);
            return new Choice.Found(device, needed);
        }
        return tooFull.stream()
                .max(
                        Comparator.comparingLong((DeviceId id) -> space.available(id, honoured))
                                .thenComparing(Comparator.naturalOrder()))
                .<Choice>map(closest -> new Choice.NoSpace(closest, bytes))
                .orElseGet(Choice.NoDevice::new);
    }
}
