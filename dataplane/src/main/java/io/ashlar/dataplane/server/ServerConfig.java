package io.ashlar.dataplane.server;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.store.log.LogOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * How a storage server is set up.
 *
 * @param server its name, stable over restarts
 * @param zone its failure domain
 * @param directory where it keeps its identity
 * @param devices where it keeps blocks; each is formatted when it is empty
 * @param metadata the metadata peers, {@code host:port,host:port,...}
 * @param peer where other servers connect; port 0 for any free one
 * @param nbd where clients connect; port 0 for any free one
 * @param nbdAlso where clients connect as well, without the cluster knowing
 * @param nbdSocket a unix socket for clients on this machine
 * @param shards how many event loops, 1 to 64
 * @param timing the protocol's times, equal on all servers of a cluster
 * @param resyncBytesPerSecond how fast each volume copies to returning mirrors, at least 1 MiB
 * @param scrub how each device is read through for bad blocks
 * @param security who may talk to it
 * @param mapBytes memory outside the heap for the maps of each device, at least 1 MiB
 * @param advertised what others are told instead of where it listens
 * @param directWrites whether devices may write large batches with direct I/O
 * @param inlineIo whether event loops may do small device writes on their own threads
 */
public record ServerConfig(
        ServerId server,
        String zone,
        Path directory,
        List<OneDevice> devices,
        String metadata,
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
        boolean inlineIo) {

    /** 512 MiB/s. */
    public static final long DEFAULT_RESYNC = 512L << 20;

    /**
     * 1 GiB, taken as blocks are written: the maps of 256 GiB in memory, of the rest on the device.
     */
    public static final long DEFAULT_MAP = 1L << 30;

    /** Creates a configuration with direct writes and inline I/O enabled. */
    public ServerConfig(
            ServerId server,
            String zone,
            Path directory,
            List<OneDevice> devices,
            String metadata,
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
            Advertised advertised) {
        this(
                server,
                zone,
                directory,
                devices,
                metadata,
                peer,
                nbd,
                nbdAlso,
                nbdSocket,
                shards,
                timing,
                resyncBytesPerSecond,
                scrub,
                security,
                mapBytes,
                advertised,
                true,
                true);
    }

    /** A server that is reached where it listens. */
    public ServerConfig(
            ServerId server,
            String zone,
            Path directory,
            List<OneDevice> devices,
            String metadata,
            HostPort peer,
            HostPort nbd,
            List<HostPort> nbdAlso,
            Optional<Path> nbdSocket,
            int shards,
            Timing timing,
            long resyncBytesPerSecond,
            Scrub scrub,
            Security security,
            long mapBytes) {
        this(
                server,
                zone,
                directory,
                devices,
                metadata,
                peer,
                nbd,
                nbdAlso,
                nbdSocket,
                shards,
                timing,
                resyncBytesPerSecond,
                scrub,
                security,
                mapBytes,
                Advertised.NOTHING);
    }

    /**
     * Addresses for others, where they differ from those to listen on: in a container, behind a
     * router that translates, or when the server listens on all addresses of its machine.
     *
     * @param peer for other servers
     * @param nbd for clients
     */
    public record Advertised(Optional<HostPort> peer, Optional<HostPort> nbd) {

        /** Others connect where the server listens. */
        public static final Advertised NOTHING = new Advertised(Optional.empty(), Optional.empty());
    }

    /** Returns the options with which the server opens its devices. */
    LogOptions logOptions() {
        return LogOptions.DEFAULT.withMapBytes(mapBytes).withDirectWrites(directWrites);
    }

    /** Where other servers connect; it listens on this port. */
    HostPort peerAt(int port) {
        return advertised.peer().orElseGet(() -> new HostPort(peer.host(), port));
    }

    /**
     * Where clients connect; it listens for them on this port. Who listens for them on all
     * addresses is known to them by the one that the other servers use.
     */
    HostPort nbdAt(int port) {
        HostPort told = advertised.nbd().orElseGet(() -> new HostPort(nbd.host(), port));
        return told.isWildcard() ? new HostPort(peerAt(0).host(), told.port()) : told;
    }

    /**
     * A device.
     *
     * @param path a directory
     * @param size tells what it may hold; asked when it is formatted, the device remembers it. Its
     *     disk may not be mounted before that
     */
    public record OneDevice(Path path, Supplier<ByteSize> size) {

        /** One whose size is given. */
        public OneDevice(Path path, ByteSize capacity) {
            this(path, () -> capacity);
        }
    }

    /**
     * The background reading of all that a device holds.
     *
     * @param bytesPerSecond at most; 0 for never
     * @param pause between the end of a round and the next
     */
    public record Scrub(long bytesPerSecond, Duration pause) {

        /** 16 MiB/s, once a day: a TiB takes 18 hours. */
        public static final Scrub DEFAULT = new Scrub(16L << 20, Duration.ofHours(24));
    }

    /** Copies the lists and checks the bounds. */
    public ServerConfig {
        devices = List.copyOf(devices);
        nbdAlso = List.copyOf(nbdAlso);
        if (shards < 1 || shards > 64) {
            throw new IllegalArgumentException("shards must be 1 to 64: " + shards);
        }
    }
}
