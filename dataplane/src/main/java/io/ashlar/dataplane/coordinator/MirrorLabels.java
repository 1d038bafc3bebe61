package io.ashlar.dataplane.coordinator;

import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a clone's mirrors informed of which parent snapshot the clone reads from. That information,
 * the lineage, is part of the metadata that a device stores with each mirror, the label.
 *
 * <p>A mirror receives its label in the {@code Fence} request with which a coordinator opens a
 * session. If the lineage changes later, this class sends {@code Fence} again in each open session,
 * with the new label. It does not leave the update to the next coordinator, because there may never
 * be one.
 */
final class MirrorLabels {

    private final List<ExtentState> extents = new ArrayList<>();
    private VolumeView view;
    private boolean originCopied;
    private boolean due;

    MirrorLabels(VolumeView view) {
        this.view = view;
    }

    /**
     * Returns the lineage for an extent's label. It is empty for a deleted volume, whose row no
     * longer names the origin snapshot even though the origin's blocks were not copied. Once that
     * volume is trimmed, it is meant to read as zeros, and its new mirrors must learn the origin of
     * its snapshots.
     */
    Optional<Lineage> lineage(int extentIndex) {
        return view.volume().needsTrim()
                ? Optional.empty()
                : Optional.of(
                        Lineage.of(
                                        view.volume().origin().filter(_ -> !originCopied),
                                        view.snapshots())
                                .inExtent(extentIndex, view.originCuts()));
    }

    void add(ExtentState extent) {
        extents.add(extent);
    }

    void replanned(VolumeView now) {
        view = now;
        due = true;
    }

    void originCopied() {
        originCopied = true;
        due = true;
    }

    void tick() {
        if (due) {
            due = false;
            for (ExtentState extent : extents) {
                Optional<Lineage> lineage = lineage(extent.label.extentIndex());
                if (lineage.isPresent() && !lineage.equals(extent.label.lineage())) {
                    relabel(extent, lineage);
                }
            }
        }
    }

    private static void relabel(ExtentState extent, Optional<Lineage> lineage) {
        extent.label = extent.label.withLineage(lineage);
        for (MirrorSession session : extent.sessions()) {
            if (session.ready()) {
                // The mayCreate flag also tells a mirror outside the in-sync set to keep its stored
                // lineage.
                boolean mayCreate = !extent.member(session);
                extent.send(
                        session,
                        new MirrorRequest.Fence(session.device(), extent.label, mayCreate));
            }
        }
    }
}
