package io.ashlar.ops.volume.image;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.crypt.BlockCipher;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.BadBlock;
import io.ashlar.dataplane.store.log.DeviceInspector;
import io.ashlar.metadata.model.Origin;
import io.ashlar.ops.machine.ExportReport;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Adds to the exported image of a clone the blocks that the clone has not written itself, and so
 * inherits from its parent snapshot. The parent may inherit blocks too, so this class follows the
 * whole chain of parents. It reads them directly from the given devices, which no server has open.
 */
final class InheritedExport {

    /**
     * A mirror that holds a parent snapshot, and the position in the mirror's write history at
     * which that snapshot was taken.
     */
    private record Source(DeviceInspector device, StoredMirror mirror, Cut cut) {}

    private final List<DeviceInspector> devices;
    private final List<BadBlock> bad = new ArrayList<>();
    private final List<ExportReport.MissingOrigin> missing = new ArrayList<>();
    private boolean unknown;
    private boolean unverified;
    private boolean behind;

    /**
     * Creates an instance. The first device holds the mirrors that are exported; parent snapshots
     * may be on any of the devices.
     */
    InheritedExport(List<DeviceInspector> devices) {
        this.devices = devices;
    }

    /**
     * Writes the inherited blocks of one mirror. The parameters match {@link
     * DeviceInspector#export}.
     */
    void add(
            StoredMirror clone,
            FileChannel image,
            long at,
            long end,
            BlockCipher cipher,
            long firstBlock)
            throws IOException {
        BlockSet wanted = devices.getFirst().unwritten(clone.id());
        MirrorLabel label = clone.label();
        long snapshot = Long.MAX_VALUE; // start with the live volume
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
            Lineage lineage = label.lineage().get();
            int index = label.extentIndex();
            if (lineage.knowsOriginCut() && index >= lineage.originExtents()) {
                return; // the clone is larger than the snapshot
            }
            Optional<Source> source = source(origin.get(), label, lineage);
            if (source.isEmpty()) {
                missing.add(
                        new ExportReport.MissingOrigin(
                                index, origin.get().volume().value(), snapshot, wanted.size()));
                return;
            }
            unverified |= !lineage.knowsOriginCut();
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
                                    // An encrypted clone can have a parent that is not.
                                    from.mirror().label().key().isPresent()
                                            ? cipher
                                            : BlockCipher.NONE,
                                    firstBlock));
            label = from.mirror().label();
        }
    }

    /**
     * Chooses the mirror to read a parent snapshot from. Taking a snapshot may need several
     * attempts, and a mirror that left the in-sync set in between may hold an abandoned attempt,
     * with older content. The clone's label normally identifies the successful attempt; if it does
     * not, the latest attempt is used.
     */
    private Optional<Source> source(Origin origin, MirrorLabel clone, Lineage lineage) {
        List<Source> attempts = attempts(origin, clone);
        Position at =
                lineage.knowsOriginCut()
                        ? lineage.originCut()
                        : attempts.stream()
                                .map(one -> one.cut().at())
                                .max(Comparator.naturalOrder())
                                .orElse(Position.START);
        return attempts.stream()
                .filter(one -> one.cut().at().equals(at) && one.mirror().stale().isEmpty())
                .min(Comparator.comparing(one -> MirrorExport.behind(one.mirror())));
    }

    private List<Source> attempts(Origin origin, MirrorLabel clone) {
        List<Source> all = new ArrayList<>();
        for (DeviceInspector device : devices) {
            for (StoredMirror mirror : device.stored()) {
                MirrorLabel label = mirror.label();
                if (label.cluster().equals(clone.cluster())
                        && label.volume().equals(origin.volume())
                        && label.extentIndex() == clone.extentIndex()) {
                    mirror.cuts().stream()
                            .filter(cut -> cut.snapshot().equals(origin.snapshot()))
                            .forEach(cut -> all.add(new Source(device, mirror, cut)));
                }
            }
        }
        return all;
    }

    /** Inherited blocks that are damaged. */
    List<BadBlock> bad() {
        return bad;
    }

    List<ExportReport.MissingOrigin> missing() {
        return missing;
    }

    /**
     * Whether unwritten blocks were left as zeros because an old label does not say if the volume
     * is a clone.
     */
    boolean unknown() {
        return unknown;
    }

    /** Whether blocks came from a snapshot point that may be an abandoned attempt. */
    boolean unverified() {
        return unverified;
    }

    /** Whether blocks came from a mirror that was not in sync. */
    boolean behind() {
        return behind;
    }
}
