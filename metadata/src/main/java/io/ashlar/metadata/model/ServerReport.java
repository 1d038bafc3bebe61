package io.ashlar.metadata.model;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The status that a server sends with each heartbeat. The leader keeps it in memory and never
 * writes it to the Raft log, because only a fresh report is useful.
 *
 * @param version the server's software version; empty if it is not reported
 * @param unreached the live servers that this server cannot reach
 * @param devices the used and free space of its devices, where known
 * @param reconnected the ids of the requests to reconnect a volume's clients that it has carried
 *     out
 * @param volumes the activity of the volumes that it serves or resyncs, limited to the {@link
 *     #MOST_VOLUMES} busiest
 * @param level the {@linkplain ClusterVersion#serverLevel level} of the server's release
 * @param masterKeys the ids of the master keys that the server has; it can serve an encrypted
 *     volume only if one of them wraps the volume's key
 * @param load the server's device latencies, mirror sizes and copy activity
 */
public record ServerReport(
        String version,
        List<Unreached> unreached,
        List<DeviceSpace> devices,
        List<Long> reconnected,
        List<VolumeUse> volumes,
        int level,
        Set<MasterId> masterKeys,
        ServerLoad load) {

    /** The level of the servers of this release. */
    public static final int LEVEL = ClusterVersion.LATEST.serverLevel();

    /** An empty report. */
    public static final ServerReport NONE = new ServerReport("", List.of(), List.of());

    /**
     * A live server to which the reporting server cannot connect.
     *
     * @param nonce the id of the unreachable process, so that the report no longer applies once
     *     that server has restarted
     * @param since how long the server has been unreachable
     * @param reason the error of the last connection attempt, for display
     */
    public record Unreached(ServerId server, long nonce, Duration since, String reason) {}

    /** The maximum number of volumes in a report, which bounds the size of a heartbeat. */
    public static final int MOST_VOLUMES = 100;

    /**
     * The client I/O and resync traffic of a volume on the reporting server. All values are rates
     * per second, except for the two described below.
     *
     * @param waitMicros the average latency of a request
     * @param leftBytes the bytes that remain to be resynced
     */
    public record VolumeUse(
            String volume,
            long reads,
            long writes,
            long readBytes,
            long writtenBytes,
            long waitMicros,
            long copiedBytes,
            long leftBytes) {}

    /**
     * The actual used and free space of a device. Volumes are thin-provisioned, so this differs
     * from its {@link Usage}.
     */
    public record DeviceSpace(DeviceId device, long usedBytes, long freeBytes) {

        /** Returns the part of the device's capacity that can hold volume data. */
        public long usableBytes() {
            return usedBytes + freeBytes;
        }
    }

    /** Copies the lists. */
    public ServerReport {
        unreached = List.copyOf(unreached);
        devices = List.copyOf(devices);
        reconnected = List.copyOf(reconnected);
        volumes = List.copyOf(volumes);
        masterKeys = Set.copyOf(masterKeys);
    }

    /** Creates a report with only the version, reachability and device space. */
    public ServerReport(String version, List<Unreached> unreached, List<DeviceSpace> devices) {
        this(version, unreached, devices, List.of(), List.of(), 0, Set.of(), ServerLoad.NONE);
    }

    /** Returns a copy with this level. */
    public ServerReport withLevel(int known) {
        return new ServerReport(
                version, unreached, devices, reconnected, volumes, known, masterKeys, load);
    }

    /** Returns a copy with these master keys. */
    public ServerReport withMasterKeys(Set<MasterId> keys) {
        return new ServerReport(
                version, unreached, devices, reconnected, volumes, level, keys, load);
    }

    /** Returns a copy with this load. */
    public ServerReport withLoad(ServerLoad next) {
        return new ServerReport(
                version, unreached, devices, reconnected, volumes, level, masterKeys, next);
    }

    /** Whether the server has the master key that unwraps this volume key. */
    public boolean opens(WrappedKey key) {
        return has(key.master());
    }

    /** Whether the server has this master key, under any name. */
    public boolean has(MasterId master) {
        return masterKeys.stream().anyMatch(master::sameKey);
    }
}
