package io.ashlar.dataplane.server;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Reloadable;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.server.device.DeviceConfig;
import io.ashlar.dataplane.store.log.LogOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of a storage server.
 *
 * @param server the server's name, which must not change between restarts
 * @param zone the server's failure domain
 * @param directory the directory in which the server stores its identity
 * @param devices the devices on which the server stores blocks; a device whose directory is empty
 *     is formatted
 * @param peer the listen address for other servers; port 0 selects any free port
 * @param nbd the listen address for clients; port 0 selects any free port
 * @param nbdAlso further listen addresses for clients, which are not advertised
 * @param nbdSocket a unix socket for clients on this machine
 * @param shards the number of event loops, 1 to 64
 * @param timing the protocol's timeouts, which must be equal on all servers of a cluster
 * @param resyncBytesPerSecond the resync bandwidth limit of each volume, at least 1 MiB/s
 * @param scrub the settings for background scrubbing
 * @param security the TLS, access and key settings
 * @param mapBytes the off-heap memory for the block maps of each device, at least 1 MiB
 * @param advertised the addresses to advertise instead of the listen addresses
 * @param directWrites whether devices may write large batches with direct I/O
 * @param inlineIo whether event loops may do small device writes on their own threads
 * @param leaseFollowDelay how long all clients of a volume must be attached through one other
 *     server before its lease is handed to that server, at most a day; zero for never
 * @param nvme the listener for NVMe hosts; empty for none
 */
public record ServerConfig(
        ServerId server,
        String zone,
        Path directory,
        List<DeviceConfig> devices,
        HostPort peer,
        HostPort nbd,
        List<HostPort> nbdAlso,
        Optional<Path> nbdSocket,
        int shards,
        Timing timing,
        long resyncBytesPerSecond,
        Scrub scrub,
        Security security,
        long mapBytes,
        Advertised advertised,
        boolean directWrites,
        boolean inlineIo,
        Duration leaseFollowDelay,
        Optional<NvmeConfig> nvme) {

    /** The default resync bandwidth: 512 MiB/s. */
    public static final long DEFAULT_RESYNC = 512L << 20;

    /**
     * A device's default share of the block map cache on a small machine ({@link ServerSizing}): 1
     * GiB, allocated as blocks are written. It covers 256 GiB of data; further map pages are read
     * from the device.
     */
    public static final long DEFAULT_MAP = 1L << 30;

    /** The default time after which a lease follows its clients. */
    public static final Duration DEFAULT_LEASE_FOLLOW_DELAY = Duration.ofSeconds(30);

    /**
     * The addresses to advertise, if they differ from the listen addresses: in a container, behind
     * NAT, or when the server listens on a wildcard address.
     *
     * @param peer the address for other servers
     * @param nbd the address for clients
     */
    public record Advertised(Optional<HostPort> peer, Optional<HostPort> nbd) {

        /** Advertises the listen addresses. */
        public static final Advertised NOTHING = new Advertised(Optional.empty(), Optional.empty());
    }

    /** Returns the files that can be reloaded while the server runs. */
    public List<Reloadable> reloadables() {
        List<Reloadable> all = new ArrayList<>(security.reloadables());
        nvme.ifPresent(listener -> all.addAll(listener.secrets().reloadables()));
        return all;
    }

    /** Returns the options with which the server opens its devices. */
    LogOptions logOptions() {
        return LogOptions.DEFAULT.withMapBytes(mapBytes).withDirectWrites(directWrites);
    }

    /** Returns the address advertised to other servers, given the port that was bound. */
    HostPort peerAt(int port) {
        return advertised.peer().orElseGet(() -> new HostPort(peer.host(), port));
    }

    /**
     * Returns the address advertised to clients, given the port that was bound. A wildcard host is
     * replaced with the host advertised to other servers.
     */
    HostPort nbdAt(int port) {
        HostPort told = advertised.nbd().orElseGet(() -> new HostPort(nbd.host(), port));
        return told.isWildcard() ? new HostPort(peerAt(0).host(), told.port()) : told;
    }

    /**
     * The settings for background scrubbing of each device.
     *
     * @param bytesPerSecond the read rate limit; 0 disables scrubbing
     * @param pause the time between the end of one round and the start of the next
     * @param followsCapacity whether a large device gets a higher rate ({@link ServerSizing})
     */
    public record Scrub(long bytesPerSecond, Duration pause, boolean followsCapacity) {

        /** 16 MiB/s, with a pause of one day between rounds. One TiB then takes 18 hours. */
        public static final Scrub DEFAULT =
                new Scrub(16L << 20, Duration.ofHours(24), /* followsCapacity= */ false);

        /** Like {@link #DEFAULT}, but faster on large devices. */
        public static final Scrub AUTOMATIC =
                new Scrub(DEFAULT.bytesPerSecond, DEFAULT.pause, true);
    }

    /** Copies the lists and checks the bounds. */
    public ServerConfig {
        devices = List.copyOf(devices);
        nbdAlso = List.copyOf(nbdAlso);
        if (leaseFollowDelay.isNegative() || leaseFollowDelay.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "the lease follow delay must be 0 to 86400 seconds: "
                            + leaseFollowDelay.toSeconds());
        }
        if (shards < 1 || shards > 64) {
            throw new IllegalArgumentException("shards must be 1 to 64: " + shards);
        }
    }
}
