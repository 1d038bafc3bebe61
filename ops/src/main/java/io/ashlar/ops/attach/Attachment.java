package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.nbd.protocol.ExportFlags;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Attaches a volume to a device of the kernel's NBD driver, and replaces failed connections. Not
 * thread-safe.
 *
 * <p>The device outlives this process, because the driver keeps using its connections. A process is
 * needed only to replace a connection that fails. A later process takes over that job by attaching
 * the same volume to the same device. With TLS, the connections end with this process (see {@link
 * Tunnel}), and requests wait for the next one.
 */
public final class Attachment implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Attachment.class);

    private static final int O_EXCL = 0x80;
    private static final int EBUSY = -16;

    private static final long FLUSH_TIMEOUT_SECONDS = 30;

    /**
     * The parameters of an attachment.
     *
     * @param volume the export name
     * @param device the device to attach the volume to
     * @param links the number of connections, 1 to 16
     * @param requestLimit the timeout after which the driver resends a request on another
     *     connection, in whole seconds; at least 5 s
     * @param deadLimit the timeout after which requests fail if no server is reachable, in whole
     *     seconds
     * @param readOnly whether the device is read-only even if the server accepts writes
     * @param owner whether the export is a grant of {@link OwnedDevice}
     */
    public record Wish(
            String volume,
            NbdDevice device,
            int links,
            Duration requestLimit,
            Duration deadLimit,
            boolean readOnly,
            boolean owner) {

        /**
         * The shortest allowed request timeout. A server drops an unreachable client within 4.5 s
         * (see NbdLimits); until then it may still execute a request, so the driver must not resend
         * it earlier.
         */
        private static final Duration MIN_REQUEST_TIMEOUT = Duration.ofSeconds(5);

        /** Checks the bounds. */
        public Wish {
            if (links < 1 || links > NbdDriver.MAX_LINKS) {
                throw new IllegalArgumentException(
                        "connections must be 1 to " + NbdDriver.MAX_LINKS + ": " + links);
            }
            if (requestLimit.compareTo(MIN_REQUEST_TIMEOUT) < 0) {
                throw new IllegalArgumentException(
                        "the request timeout must be at least "
                                + MIN_REQUEST_TIMEOUT.toSeconds()
                                + " s: until then, a partitioned server may still execute a request"
                                + " that it has received");
            }
            if (deadLimit.toSeconds() < 1) {
                throw new IllegalArgumentException("timeouts must be at least one second");
            }
            if (Math.max(requestLimit.toSeconds(), deadLimit.toSeconds()) > Integer.MAX_VALUE) {
                throw new IllegalArgumentException(
                        "timeouts must be at most " + Integer.MAX_VALUE + " s");
            }
        }

        private String identity(NbdHandshake.Export export) {
            return DeviceSettings.identity(volume, export.volume(), owner);
        }

        private DeviceSettings settings(NbdHandshake.Export export) {
            return new DeviceSettings(
                    identity(export),
                    export.bytes(),
                    export.flags() | (readOnly ? ExportFlags.READ_ONLY : 0),
                    requestLimit,
                    deadLimit);
        }
    }

    private final Wish wish;
    private final Supplier<List<HostPort>> servers;
    private final NbdDriver driver;
    private final ReconnectPolicy policy;
    private final HostPort first;
    private final boolean takenOver;
    private final boolean encrypted;
    private final NbdConnector connector;
    private NbdHandshake.Export attached;

    private Attachment(
            NbdConnector connector,
            Wish wish,
            Supplier<List<HostPort>> servers,
            NbdDriver driver,
            List<HostPort> known) {
        this.wish = wish;
        this.servers = servers;
        this.driver = driver;
        // The driver takes these connections only for a new device, which has lost nothing.
        ServerLink link =
                ServerLink.first(connector, known, wish.volume(), NbdHandshake::declareNewClient);
        this.connector = connector;
        this.first = link.server();
        this.encrypted = link.connection().encrypted();
        this.attached = link.export();
        List<NativeSocket> links = new ArrayList<>(List.of(link.forDriver()));
        try {
            this.takenOver = connect(links);
        } finally {
            links.forEach(NativeSocket::close);
        }
        Collections.rotate(known, -known.indexOf(first));
        this.policy =
                new ReconnectPolicy(wish.links(), known, wish.requestLimit(), System.nanoTime());
        if (takenOver) {
            // Connections may have failed while no process was monitoring the device.
            policy.died(wish.links());
        }
    }

    /**
     * Attaches a volume, or takes over a device to which it is already attached.
     *
     * @param servers supplies server addresses in order of preference; called again when none of
     *     them answers
     * @throws StorageException {@code IN_USE} if the device has another backend, {@code
     *     UNAVAILABLE} if no server serves the volume or the driver is not loaded
     */
    public static Attachment make(
            NbdConnector connector, Wish wish, Supplier<List<HostPort>> servers) {
        NbdDriver driver = NbdDriver.open();
        try {
            return new Attachment(connector, wish, servers, driver, new ArrayList<>(servers.get()));
        } catch (RuntimeException e) {
            driver.close();
            throw e;
        }
    }

    /** Hands the connections to the driver. Returns whether the device was already attached. */
    private boolean connect(List<NativeSocket> links) {
        if (wish.links() > 1 && (attached.flags() & ExportFlags.CAN_MULTI_CONN) == 0) {
            throw new StorageException(
                    ErrorCode.INVALID, first + " allows only one connection per client");
        }
        while (links.size() < wish.links()) {
            links.add(
                    ServerLink.open(connector, first, wish.volume(), NbdHandshake::declareNewClient)
                            .forDriver());
        }
        List<Integer> descriptors = links.stream().map(NativeSocket::descriptor).toList();
        if (driver.attach(wish.device(), wish.settings(attached), descriptors)) {
            return false;
        }
        String identity = wish.device().identity().orElse("an unknown backend");
        String wanted = wish.identity(attached);
        if (!identity.equals(wanted)) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "%s is in use by %s, not by %s".formatted(wish.device(), identity, wanted));
        }
        return true;
    }

    /** The server of the initial connections. */
    public HostPort server() {
        return first;
    }

    /** The size of the volume in bytes. */
    public long bytes() {
        return attached.bytes();
    }

    /** The volume's id; 0 if the server has sent none. */
    public long volumeId() {
        return attached.volume().orElse(0L);
    }

    /** Whether the device was already attached to this volume. */
    public boolean takenOver() {
        return takenOver;
    }

    /** Replaces failed connections until the device is detached, or {@code needed} is false. */
    public void keep(BooleanSupplier needed) {
        if (encrypted) {
            MemoryReclaim.exemptThread();
        }
        boolean attached = true;
        while (attached && needed.getAsBoolean()) {
            attached =
                    switch (policy.next(System.nanoTime())) {
                        case ReconnectPolicy.Offer(HostPort server) -> offer(server);
                        case ReconnectPolicy.Resize() -> resize();
                        case ReconnectPolicy.Wait(Duration time) ->
                                listen(time) || driver.attached(wish.device());
                    };
        }
    }

    /** Waits for dead-link notifications. Returns whether a connection failed. */
    private boolean listen(Duration time) {
        int dead = awaitDeadLinks(time);
        if (dead > 0) {
            policy.died(dead);
        }
        return dead > 0;
    }

    private int awaitDeadLinks(Duration time) {
        int dead = driver.awaitDeadLinks(wish.device(), time);
        if (dead > 0) {
            LOG.warn("{}: {} of its connections failed", wish.device(), dead);
        }
        return dead;
    }

    /** Returns whether the device is still attached. */
    private boolean offer(HostPort server) {
        try {
            Tunnel.awaitFailed();
            ServerLink link = ServerLink.open(connector, server, wish.volume(), _ -> {});
            try (NativeSocket socket = link.forDriver()) {
                attached = attached.afterReconnect(link.export(), server, wish.volume());
                return offer(server, socket);
            }
        } catch (StorageException e) {
            LOG.warn("{}: {}", wish.device(), e.getMessage());
            policy.failed(System.nanoTime());
            if (policy.roundFailed()) {
                policy.updateServers(currentServers());
            }
            return true;
        }
    }

    /** Returns whether the device is still attached. */
    private boolean resize() {
        policy.resized();
        if (!driver.resize(wish.device(), wish.settings(attached))) {
            return false;
        }
        LOG.info("{} has {} bytes now", wish.device(), attached.bytes());
        return true;
    }

    private List<HostPort> currentServers() {
        try {
            return servers.get();
        } catch (StorageException e) {
            LOG.warn("{}: {}", wish.device(), e.getMessage());
            return List.of();
        }
    }

    private boolean offer(HostPort server, NativeSocket socket) {
        if (!driver.offer(wish.device(), wish.settings(attached), socket.descriptor())) {
            return false;
        }
        if (socket.hasSendTimeout()) { // the driver has taken it
            LOG.info("{} goes on over a new connection to {}", wish.device(), server);
            policy.taken(System.nanoTime(), awaitDeadLinks(Duration.ZERO));
        } else {
            boolean _ = listen(Duration.ZERO);
            policy.notNeeded(System.nanoTime());
        }
        return true;
    }

    /**
     * Whether a device is attached. A device that was detached while open keeps its identifier but
     * fails all requests; for such a device this returns false.
     */
    public static boolean living(NbdDevice device) {
        try (NbdDriver driver = NbdDriver.open()) {
            return device.identity().filter(name -> driver.isConfigured(device, name)).isPresent();
        }
    }

    /**
     * Whether a device has no volume. Unlike {@link #living}, it needs no identifier, which Linux
     * before 5.14 lacks. The driver also reports a free device as attached while a program has it
     * open, as udev has after each detachment.
     */
    public static boolean isFree(NbdDevice device) {
        try (NbdDriver driver = NbdDriver.open()) {
            return !driver.attached(device) || !device.isStarted();
        }
    }

    /**
     * Returns the export with which a device is attached to a volume. The kernel thus remembers the
     * grant of an owner.
     */
    public static Optional<String> exportOf(NbdDevice device, String volume) {
        return living(device)
                ? device.identity().flatMap(identity -> DeviceSettings.exportIn(identity, volume))
                : Optional.empty();
    }

    /**
     * Flushes and detaches a device, no matter which process attached it.
     *
     * @param evenInUse whether to skip the flush and detach even a mounted device, which loses its
     *     unsynced writes
     * @throws StorageException {@code NOT_FOUND} if nothing is attached, {@code IN_USE} if it is
     *     mounted, {@code IO} if it was detached after its flush had failed
     */
    public static void end(NbdDevice device, boolean evenInUse) {
        try (NbdDriver driver = NbdDriver.open()) {
            if (!driver.attached(device)) {
                throw new StorageException(ErrorCode.NOT_FOUND, "nothing is attached to " + device);
            }
            if (!evenInUse && isInUse(device)) {
                throw new StorageException(
                        ErrorCode.IN_USE, device + " is in use: unmount it first, or add --force");
            }
            if (evenInUse) {
                driver.detach(device);
            } else {
                flushAndDetach(Path.of(device.toString()), () -> driver.detach(device));
            }
        }
    }

    /** Detaches in any case, because only that ends a flush that waits for a server. */
    static void flushAndDetach(Path device, Runnable detach) {
        Optional<String> failure = flush(device);
        detach.run();
        if (failure.isPresent()) {
            throw new StorageException(
                    ErrorCode.IO,
                    "%s is detached, but its last writes may be lost (%s): check its data before you use it again"
                            .formatted(device, failure.get()));
        }
    }

    /** Returns the reason if the flush fails. Closing a device only empties the page cache. */
    private static Optional<String> flush(Path device) {
        Supplier<Optional<String>> flush =
                () -> {
                    try (FileChannel channel = FileChannel.open(device)) {
                        channel.force(true);
                        return Optional.empty();
                    } catch (IOException e) {
                        return Optional.of(Reason.of(e));
                    }
                };
        return CompletableFuture.supplyAsync(flush, Thread.ofPlatform().daemon()::start)
                .completeOnTimeout(
                        Optional.of("no server has answered the flush"),
                        FLUSH_TIMEOUT_SECONDS,
                        TimeUnit.SECONDS)
                .join();
    }

    /** May block while the device has unwritten data and no connection. */
    private static boolean isInUse(NbdDevice device) {
        int opened = Libc.open(device.toString(), O_EXCL);
        if (opened >= 0) {
            Libc.close(opened);
        }
        return opened == EBUSY;
    }

    /** Closes the netlink sockets. The device stays attached. */
    @Override
    public void close() {
        driver.close();
    }
}
