package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.value.Copy;
import java.util.List;
import java.util.Optional;

/**
 * The part of a {@link ServerReport} that describes the server's load.
 *
 * @param devices the latency of each device since the previous report
 * @param mirrors the allocated space of at most {@link #MAX_MIRRORS} of the server's mirrors
 * @param copying whether the server copies mirrors, or has copies queued
 * @param unreadable the data that blocks its copies, in at most {@link #MAX_UNREADABLE} ranges
 * @param demand its background work that needs space
 * @param check what it has found by comparing its mirrors with the tables
 * @param sizes the space of all its mirrors. It is never sent: the leader adds it from the server's
 *     size reports
 * @param growth the rate at which each of its devices fills, where it is known
 * @param deviceChecks which of its mirrors a takeover can use
 * @param paths the connections of NVMe hosts to all servers. It is never sent: the leader adds it
 *     from the servers' path reports
 * @param compressing whether its used space is about to shrink, because much data is being
 *     compressed
 * @param nbd what it demands of NBD clients
 * @param nvmeOpen whether it admits NVMe hosts that have no key
 * @param probes what it has measured of its links and processors
 * @param clients its clients. They are never sent: the leader adds them from the server's last
 *     report of clients
 */
public record ServerLoad(
        List<DeviceLatency> devices,
        List<MirrorSize> mirrors,
        boolean copying,
        List<UnreadableRange> unreadable,
        SpaceDemand demand,
        Optional<MirrorCheck> check,
        Optional<KnownSizes> sizes,
        List<DeviceGrowth> growth,
        Optional<DeviceChecks> deviceChecks,
        Optional<KnownPaths> paths,
        boolean compressing,
        Optional<NbdSecurity> nbd,
        HostKeyStatus hostKeys,
        boolean nvmeOpen,
        Optional<ProbeReport> probes,
        Optional<List<AttachedClient>> clients) {

    /** The maximum number of mirrors in a report, which bounds the size of a heartbeat. */
    public static final int MAX_MIRRORS = 256;

    /** The maximum number of unreadable ranges in a report. */
    public static final int MAX_UNREADABLE = 64;

    /** The load of a server that reports none. */
    public static final ServerLoad NONE =
            new ServerLoad(
                    List.of(),
                    List.of(),
                    false,
                    List.of(),
                    SpaceDemand.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    false,
                    Optional.empty(),
                    HostKeyStatus.NONE,
                    false,
                    Optional.empty(),
                    Optional.empty());

    /**
     * The requests that a device has completed since the previous report.
     *
     * @param readMicros the mean latency of the reads; 0 if there were none
     * @param writeMicros the mean latency of the writes; 0 if there were none
     */
    public record DeviceLatency(
            DeviceId device, long reads, long readMicros, long writes, long writeMicros) {}

    /** The space that a mirror occupies on its device. */
    public record MirrorSize(MirrorId mirror, long allocatedBytes) {}

    /** Copies the lists. */
    public ServerLoad {
        devices = List.copyOf(devices);
        mirrors = List.copyOf(mirrors);
        unreadable = List.copyOf(unreadable);

        growth = List.copyOf(growth);
    }

    /** Returns a copy with these latencies. */
    public ServerLoad withDevices(List<DeviceLatency> next) {
        return copy().with(ServerLoad::devices, next).build();
    }

    /** Returns a copy with these mirror sizes. */
    public ServerLoad withMirrors(List<MirrorSize> next) {
        return copy().with(ServerLoad::mirrors, next).build();
    }

    /** Returns a copy with this copy activity. */
    public ServerLoad withCopying(boolean next) {
        return copy().with(ServerLoad::copying, next).build();
    }

    /** Returns a copy with these unreadable ranges. */
    public ServerLoad withUnreadable(List<UnreadableRange> next) {
        return copy().with(ServerLoad::unreadable, next).build();
    }

    /** Returns a copy with this demand for space. */
    public ServerLoad withDemand(SpaceDemand next) {
        return copy().with(ServerLoad::demand, next).build();
    }

    /** Returns a copy with this check. */
    public ServerLoad withCheck(MirrorCheck next) {
        return copy().with(ServerLoad::check, Optional.of(next)).build();
    }

    /** Returns a copy with these sizes. */
    public ServerLoad withSizes(KnownSizes next) {
        return copy().with(ServerLoad::sizes, Optional.of(next)).build();
    }

    /** Returns a copy with these rates. */
    public ServerLoad withGrowth(List<DeviceGrowth> next) {
        return copy().with(ServerLoad::growth, next).build();
    }

    /** Returns a copy with these checks of its devices. */
    public ServerLoad withDeviceChecks(DeviceChecks next) {
        return copy().with(ServerLoad::deviceChecks, Optional.of(next)).build();
    }

    /** Returns a copy with these paths. */
    public ServerLoad withPaths(KnownPaths next) {
        return copy().with(ServerLoad::paths, Optional.of(next)).build();
    }

    /** Returns a copy with this compression activity. */
    public ServerLoad withCompressing(boolean next) {
        return copy().with(ServerLoad::compressing, next).build();
    }

    /** Returns a copy with these demands on NBD clients. */
    public ServerLoad withNbd(NbdSecurity next) {
        return copy().with(ServerLoad::nbd, Optional.of(next)).build();
    }

    /** Returns a copy with this status of the host keys. */
    public ServerLoad withHostKeys(HostKeyStatus next) {
        return copy().with(ServerLoad::hostKeys, next).build();
    }

    /** Returns a copy that says whether NVMe hosts without a key are admitted. */
    public ServerLoad withNvmeOpen(boolean next) {
        return copy().with(ServerLoad::nvmeOpen, next).build();
    }

    /** Returns a copy with these results of probes. */
    public ServerLoad withProbes(ProbeReport next) {
        return copy().with(ServerLoad::probes, Optional.of(next)).build();
    }

    /** Returns a copy with these clients. */
    public ServerLoad withClients(List<AttachedClient> next) {
        return copy().with(ServerLoad::clients, Optional.of(next)).build();
    }

    private Copy<ServerLoad> copy() {
        return Copy.of(ServerLoad.class, this);
    }
}
