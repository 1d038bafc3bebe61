package io.ashlar.metadata.model;

/**
 * Counters that are maintained incrementally, because recomputing them would read every row.
 *
 * @param volumes the number of volumes that are not deleted
 * @param mirrorsGone the number of mirrors removed so far; an increase makes servers check which
 *     mirrors to delete. The value may differ between metadata peers
 * @param level the highest level of any applied event, which decides the {@link ClusterVersion}
 */
public record Tally(int volumes, long mirrorsGone, int level) {

    /** The counters of empty tables. */
    public static final Tally NOTHING = new Tally(0, 0, 0);

    /** Returns a copy with this number of volumes. */
    public Tally withVolumes(int count) {
        return new Tally(count, mirrorsGone, level);
    }

    /** Returns a copy that counts one more removed mirror. */
    public Tally withMirrorGone() {
        return new Tally(volumes, mirrorsGone + 1, level);
    }

    /** Returns a copy whose level is at least {@code applied}. */
    public Tally withLevel(int applied) {
        return new Tally(volumes, mirrorsGone, Math.max(level, applied));
    }
}
