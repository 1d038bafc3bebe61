package io.ashlar.ops.cli;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.BadBlock;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Origin;
import io.ashlar.ops.report.ExportReport;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Adds to an image the blocks that a clone inherits, from the devices that have its origins. */
final class InheritedExport {

    /** A mirror that has a snapshot. */
    private record Source(DeviceInspector device, StoredMirror mirror, Cut cut) {}

    /** An extent's epoch history is shortened to this length, but no further. */
    private static final int UNMERGED_EPOCHS = ExtentRow.MOST_EPOCHS / 8;

    private final List<DeviceInspector> devices;
    private final List<BadBlock> bad = new ArrayList<>();
    private final List<ExportReport.MissingOrigin> missing = new ArrayList<>();
    private boolean unknown;
    private boolean behind;

    /** The first device has the mirrors that are exported. */
    InheritedExport(List<DeviceInspector> devices) {
        this.devices = devices;
    }

    /** The parameters are those of {@link DeviceInspector#export}. */
    void add(
            StoredMirror clone,
            FileChannel image,
            long at,
            long end,
            BlockCipher cipher,
            long place)
            throws IOException {
        BlockSet wanted = devices.getFirst().unwritten(clone.id());
        MirrorLabel label = clone.label();
        long snapshot = Long.MAX_VALUE; // the volume itself
        while (!wanted.isEmpty()) {
            if (label.lineage().isEmpty()) {
                unknown = true;
                return;
            }
            Optional<Origin> origin = label.lineage().get().originOf(snapshot);
            if (origin.isEmpty()) {
                return;
            }
            snapshot = origin.get().snapshot().value();
            List<Source> sources = sources(origin.get(), label);
            int index = label.extentIndex();
            Optional<Source> source =
                    sources.stream()
                            .filter(one -> one.mirror().label().extentIndex() == index)
                            .filter(one -> one.mirror().stale().isEmpty())
                            .min(Comparator.comparing(one -> MirrorExport.behind(one.mirror())));
            if (source.isEmpty()) {
                if (sources.stream().noneMatch(one -> endsBefore(one, clone.label(), place))) {
                    missing.add(
                            new ExportReport.MissingOrigin(
                                    index, origin.get().volume().value(), snapshot, wanted.size()));
                }
                return;
            }
            Source from = source.get();
            behind |= MirrorExport.behind(from.mirror());
            bad.addAll(
                    from.device()
                            .exportAsOf(
                                    from.mirror().id(),
                                    from.cut(),
                                    wanted,
                                    image,
                                    at,
                                    end,
                                    cipher,
                                    place));
            label = from.mirror().label();
        }
    }

    /**
     * Whether the snapshot is known to end before the clone's extent: the clone, or both volumes,
     * grew later.
     *
     * @param place the extent's first block in the volume, or 0 if that is not known
     */
    private boolean endsBefore(Source snapshot, MirrorLabel clone, long place) {
        MirrorLabel origin = snapshot.mirror().label();
        // Both volumes have the same extent size, and no extent is larger than that.
        long extentBlocks = Math.max(origin.extentBlocks(), clone.extentBlocks());
        long first = Math.max(place, clone.extentIndex() * extentBlocks);
        return Blocks.covering(origin.volumeBytes()) <= first
                || devices.stream()
                        .flatMap(device -> device.stored().stream())
                        .filter(other -> isOf(other, origin.cluster(), origin.volume()))
                        .filter(other -> other.label().extentIndex() <= clone.extentIndex())
                        .anyMatch(other -> addedAfter(other, snapshot.cut()));
    }

    /**
     * A snapshot covers all extents of its epoch, so an extent that began later is beyond it. A
     * long history does not show when the extent began: its oldest epochs may have been merged.
     */
    private static boolean addedAfter(StoredMirror mirror, Cut cut) {
        List<EpochStart> history = mirror.standing().roster().history();
        return !history.isEmpty()
                && history.size() < UNMERGED_EPOCHS
                && history.getFirst().epoch() > cut.at().epoch()
                && mirror.cuts().stream().noneMatch(own -> own.snapshot().equals(cut.snapshot()));
    }

    private static boolean isOf(StoredMirror mirror, ClusterId cluster, VolumeId volume) {
        return mirror.label().cluster().equals(cluster) && mirror.label().volume().equals(volume);
    }

    /** Leaves out the cuts of abandoned attempts at the snapshot, as far as the devices show. */
    private List<Source> sources(Origin origin, MirrorLabel clone) {
        List<Source> all = new ArrayList<>();
        for (DeviceInspector device : devices) {
            for (StoredMirror mirror : device.stored()) {
                if (isOf(mirror, clone.cluster(), origin.volume())) {
                    mirror.cuts().stream()
                            .filter(cut -> cut.snapshot().equals(origin.snapshot()))
                            .forEach(cut -> all.add(new Source(device, mirror, cut)));
                }
            }
        }
        return all.stream()
                .filter(one -> all.stream().noneMatch(other -> supersedes(other, one)))
                .toList();
    }

    /** One epoch takes a snapshot in all extents, but each extent numbers its own changes. */
    private static boolean supersedes(Source later, Source earlier) {
        return later.mirror().label().extentIndex() == earlier.mirror().label().extentIndex()
                ? later.cut().at().compareTo(earlier.cut().at()) > 0
                : later.cut().at().epoch() > earlier.cut().at().epoch();
    }

    /** Inherited blocks that are damaged. */
    List<BadBlock> bad() {
        return bad;
    }

    List<ExportReport.MissingOrigin> missing() {
        return missing;
    }

    /** Whether blocks were left as zeros on the word of a label that has no lineage. */
    boolean unknown() {
        return unknown;
    }

    /** Whether blocks came from a mirror that was not in sync. */
    boolean behind() {
        return behind;
    }
}
