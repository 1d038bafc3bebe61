package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.message.Timing;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;

/**
 * The parameters of a simulated cluster.
 *
 * @param servers the number of servers
 * @param mirrors the number of mirrors per extent
 * @param minInSync the volumes' minimum of in-sync mirrors
 * @param volumes the number of volumes
 * @param extents the number of extents per volume
 * @param extentPages the number of pages per extent
 * @param clients the number of clients
 * @param lanes the most requests in flight per client
 * @param copyBytesPerSecond the bandwidth of resyncs
 * @param slowLimit the timeout for a slow mirror
 * @param repairAfter the delay before a dead server's mirrors are rebuilt elsewhere
 * @param faultsFor how long faults are injected, in nanoseconds
 * @param clones whether the volumes are clones, which eventually copy their origin
 * @param idleAfter the delay before an idle extent stops renewing its read leases, in nanoseconds
 * @param minCopies the volumes' minimum number of copies
 */
record Setup(
        int servers,
        int mirrors,
        int minInSync,
        int volumes,
        int extents,
        int extentPages,
        int clients,
        int lanes,
        long copyBytesPerSecond,
        Duration slowLimit,
        Duration repairAfter,
        long faultsFor,
        boolean clones,
        long idleAfter,
        int minCopies) {

    static Setup draw(SeededRandom rng) {
        int servers = (int) rng.between(2, 5);
        int volumes = rng.oneIn(2) ? 1 : (int) rng.between(2, 3);
        int mirrors = rng.oneIn(12) ? 1 : (int) rng.between(2, Math.min(3, servers));
        return new Setup(
                servers,
                mirrors,
                (int) rng.between(1, mirrors),
                volumes,
                rng.oneIn(3) ? 2 : 1,
                (int) rng.between(2, volumes > 1 ? 2 : 4),
                Math.max(volumes, (int) rng.between(2, 4)),
                (int) rng.between(1, 2),
                rng.between(1, 64) << 20,
                Duration.ofMillis(rng.between(600, 5000)),
                Duration.ofMillis(rng.between(500, 6000)),
                rng.between(Nanos.seconds(4), Nanos.seconds(14)),
                rng.oneIn(4),
                rng.oneIn(2) ? Timing.DEFAULT.idleAfter() : Nanos.millis(rng.between(1, 60)),
                mirrors > 1 && rng.oneIn(5) ? (int) rng.between(2, mirrors) : 1);
    }

    /** Returns the volumes' policy. Two copies of three are left to its default. */
    VolumePolicy policy() {
        VolumePolicy policy = new VolumePolicy(mirrors, minInSync);
        return mirrors == 3 && minCopies == 2 ? policy : policy.withMinCopies(minCopies);
    }

    /** Units of each volume. */
    int volumeUnits() {
        return extents * extentUnits();
    }

    int extentUnits() {
        return extentPages * 256 * Content.UNITS_PER_BLOCK;
    }

    long extentBytes() {
        return (long) extentPages << 20;
    }

    Timing timing() {
        Timing usual = Timing.DEFAULT;
        return new Timing(
                usual.term(),
                usual.stallLimit(),
                usual.linkGrace(),
                slowLimit.toNanos(),
                idleAfter);
    }
}
