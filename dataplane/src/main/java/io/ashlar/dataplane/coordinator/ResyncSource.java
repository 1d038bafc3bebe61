package io.ashlar.dataplane.coordinator;

import io.ashlar.common.id.MirrorId;
import java.util.Comparator;

/**
 * An in-sync mirror from which a resync can read a page.
 *
 * @param local whether the mirror is on the coordinator's server
 * @param reading the number of this resync's reads that are in flight to it
 */
record ResyncSource(MirrorId mirror, boolean local, long reading) {

    /**
     * Orders sources for a page, best first: the least busy, then the local one, which saves a
     * transfer. A hash decides among the rest, so that they take turns even if only one read is in
     * flight at a time.
     */
    static Comparator<ResyncSource> forPage(int page) {
        return Comparator.comparingLong(ResyncSource::reading)
                .thenComparing(source -> !source.local())
                .thenComparingLong(source -> source.hash(page));
    }

    private long hash(int page) {
        long mixed = (mirror.value() * 0x9E3779B97F4A7C15L + page) * 0xBF58476D1CE4E5B9L;
        return (mixed ^ (mixed >>> 31)) * 0x94D049BB133111EBL;
    }
}
