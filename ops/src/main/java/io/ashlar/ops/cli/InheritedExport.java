package io.ashlar.ops.cli;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.BadBlock;
import io.ashlar.dataplane.store.log.DeviceInspector;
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

    /** A mirror that has a snapshot, and no stale blocks. */
    private record Source(DeviceInspector device, StoredMirror mirror, Cut cut) {}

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
                            .min(Comparator.comparing(one -> MirrorExport.behind(one.mirror())));
            if (source.isEmpty()) {
                if (sources.stream().noneMatch(one -> endsBefore(one.mirror().label(), place))) {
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

    /** A clone may have more extents than its origin. */
    private static boolean endsBefore(MirrorLabel origin, long block) {
        return Blocks.covering(origin.volumeBytes()) <= block;
    }

    private List<Source> sources(Origin origin, MirrorLabel clone) {
        List<Source> sources = new ArrayList<>();
        for (DeviceInspector device : devices) {
            for (StoredMirror mirror : device.stored()) {
                if (mirror.label().cluster().equals(clone.cluster())
                        && mirror.label().volume().equals(origin.volume())
                        && mirror.stale().isEmpty()) {
                    mirror.cuts().stream()
                            .filter(cut -> cut.snapshot().equals(origin.snapshot()))
                            .forEach(cut -> sources.add(new Source(device, mirror, cut)));
                }
            }
        }
        return sources;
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
