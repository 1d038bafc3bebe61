package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MapIndex;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.util.Optional;

/** A page of a mirror for which something is stored on the disk. */
public record ScrubPage(MirrorId mirror, MirrorLabel label, int page) {

    /**
     * Returns the first such page at or after a position, in the order of the mirrors' ids. Runs on
     * the device thread.
     */
    static Optional<ScrubPage> next(Device device, long mirrorId, int page) {
        for (MirrorState mirror :
                device.mirrors.tailMap(new MirrorId(Math.max(1, mirrorId))).values()) {
            int found = next(mirror, mirror.row.id().value() == mirrorId ? page : 0);
            if (found < mirror.map.pages()) {
                return Optional.of(new ScrubPage(mirror.row.id(), mirror.row.label(), found));
            }
        }
        return Optional.empty();
    }

    /** A stored index part is verified with its first page, whether or not that page exists. */
    private static int next(MirrorState mirror, int from) {
        int page = from;
        while (page < mirror.map.pages() && !beginsStoredPart(mirror, page)) {
            int end = Math.min(mirror.map.pages(), (page / MapIndex.PAGES + 1) * MapIndex.PAGES);
            page = mirror.versions.nextPage(page, end);
            if (page < end) {
                break;
            }
        }
        return page;
    }

    private static boolean beginsStoredPart(MirrorState mirror, int page) {
        return page % MapIndex.PAGES == 0
                && mirror.versions.maps().stream()
                        .anyMatch(map -> map.index().part(page / MapIndex.PAGES) != null);
    }
}
