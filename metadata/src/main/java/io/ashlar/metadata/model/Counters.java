package io.ashlar.metadata.model;

/**
 * The next ids to allocate. The counters only increase, so an id is never reused, and leftover data
 * of a deleted volume is never mistaken for part of another volume.
 *
 * @param nextVolume the next volume id, at least 1; snapshots, schedules and jobs also take their
 *     ids from this counter
 * @param nextExtent the next extent id, at least 1
 * @param nextMirror the next mirror id, at least 1
 */
public record Counters(long nextVolume, long nextExtent, long nextMirror) {

    /** The counters of a new cluster. */
    public static final Counters FIRST = new Counters(1, 1, 1);

    /**
     * Returns the counters after allocating one volume id and these numbers of extents and mirrors.
     */
    public Counters after(int extents, int mirrors) {
        return new Counters(nextVolume + 1, nextExtent + extents, nextMirror + mirrors);
    }

    /** Returns the counters after allocating snapshot ids, which come from the volume counter. */
    public Counters afterSnapshots(int snapshots) {
        return new Counters(nextVolume + snapshots, nextExtent, nextMirror);
    }

    /** Returns the counters after allocating mirror ids. */
    public Counters after(int mirrors) {
        return new Counters(nextVolume, nextExtent, nextMirror + mirrors);
    }
}
