package io.ashlar.ops.host.relay;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.id.ObjectNames;
import io.ashlar.common.id.PublishedName;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.protocol.OptionCode;
import io.ashlar.ops.attach.NbdCluster;
import io.ashlar.ops.attach.Relay;
import io.ashlar.ops.attach.Route;
import io.ashlar.ops.attach.UnixListener;
import io.ashlar.ops.host.freeze.FreezeScript;
import io.ashlar.ops.host.freeze.Freezer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The relay of a host. It decides what each connection to its socket may do. Thread-safe. */
public final class HostRelay implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostRelay.class);

    /** The socket of the package's unit. */
    public static final String SOCKET = "/run/ashlar/nbd.sock";

    /** The state directory of the package's unit. */
    public static final String STATE = "/run/ashlar-relay";

    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(250);
    private static final Duration LAST_SWEEP_TIMEOUT = Duration.ofSeconds(15);

    /** How long after libvirt's announcement a migration may open its disks. */
    private static final Duration MIGRATION_TIMEOUT = Duration.ofMinutes(5);

    private final Map<ClusterOptions, Freezer> freezers = new ConcurrentHashMap<>();
    private final Map<String, Long> expectedUntil = new ConcurrentHashMap<>();
    private final int uid;
    private final FileChannel lock;
    private final Freezer own;
    private final Grants grants;
    private final KeptDevices devices;
    private final Relay relay;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread sweeper;

    /**
     * Continues from the state in a directory, and then listens.
     *
     * @param cluster the cluster of the processes that connect
     * @param clusters gives the cluster of a device
     */
    public HostRelay(
            Supplier<UnixListener> listener,
            Path directory,
            NbdCluster cluster,
            Function<ClusterOptions, NbdCluster> clusters,
            FreezeScript script) {
        lock = lock(directory);
        uid = ownUid();
        own = Freezer.start(cluster, script);
        grants = new Grants(own, directory);
        devices =
                new KeptDevices(
                        directory,
                        options ->
                                freezers.computeIfAbsent(
                                        options,
                                        _ -> Freezer.start(clusters.apply(options), script)));
        relay = Relay.start(listener.get(), Connection::new);
        sweeper = Thread.ofPlatform().daemon().name("sweep").start(this::sweep);
    }

    /** A second relay would take the socket, and release the volumes of the first one's clients. */
    private static FileChannel lock(Path directory) {
        try {
            PrivateFiles.ensureDirectory(directory);
            FileChannel file =
                    PrivateFiles.open(
                            directory.resolve("lock"),
                            StandardOpenOption.CREATE,
                            StandardOpenOption.WRITE);
            if (file.tryLock() == null) {
                file.close();
                throw new StorageException(ErrorCode.IN_USE, "another relay is using " + directory);
            }
            return file;
        } catch (IOException e) {
            throw StorageException.io("cannot use " + directory, e);
        }
    }

    private static int ownUid() {
        try {
            return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        } catch (IOException e) {
            throw StorageException.io("cannot read /proc/self", e);
        }
    }

    /** At a shutdown, the last guests have stopped just before the relay does. */
    private void sweep() {
        for (boolean last = false; !last; ) {
            try {
                last = closing.await(SWEEP_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
                grants.sweep();
            } catch (StorageException e) {
                LOG.warn("{}", e.getMessage());
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private final class Connection implements Relay.Client {
        private final UnixListener.Peer peer;
        private Optional<Grant> grant = Optional.empty();
        private boolean open;

        Connection(UnixListener.Peer peer) {
            this.peer = peer;
        }

        @Override
        public Route.Choice choose(String export, BooleanSupplier connected) {
            ended(false);
            if (!ObjectNames.isValid(AccessRules.volume(export))) {
                throw new StorageException(
                        ErrorCode.NOT_FOUND,
                        "the export must be the name of a volume or a snapshot");
            }
            if (PublishedName.of(export).isPresent()) { // it may be another owner's grant
                requireRoot("open a publication through the relay");
            }
            LocalProcess process =
                    LocalProcess.of(peer.pid())
                            .orElseThrow(() ->
                                    new StorageException(
                                            ErrorCode.DENIED,
                                            "the relay cannot see the client's process: run both in one PID namespace"));
            grant = Optional.of(grants.connect(process, export));
            // A guest that is restored from a file may still be running elsewhere.
            boolean migration =
                    process.receivesGuest()
                            && Optional.ofNullable(expectedUntil.remove(export))
                                    .filter(until -> until - System.nanoTime() > 0)
                                    .isPresent();
            return grant.get().choose(migration, grants.isStarting(process), connected);
        }

        @Override
        public void opened() {
            open = true;
            grants.opened(grant.orElseThrow());
        }

        @Override
        public void ended(boolean disconnected) {
            grant.ifPresent(held -> grants.disconnect(held, open && !disconnected));
            grant = Optional.empty();
        }

        private void requireRoot(String what) {
            if (peer.uid() != 0 && peer.uid() != uid) {
                throw new StorageException(ErrorCode.DENIED, "only root may " + what);
            }
        }

        @Override
        public Optional<List<String>> answer(int option, String data) {
            if (option != OptionCode.EXPECT_MIGRATION && option != OptionCode.KEEP_DEVICE) {
                return Optional.empty();
            }
            requireRoot("ask the relay for this");
            if (option == OptionCode.KEEP_DEVICE) {
                return Optional.of(List.of(devices.attach(data)));
            }
            expectedUntil.put(data, System.nanoTime() + MIGRATION_TIMEOUT.toNanos());
            return Optional.of(List.of());
        }
    }

    /** Disconnects the clients, which keep their volumes for the next process. */
    @Override
    public void close() {
        relay.close();
        own.close();
        freezers.values().forEach(Freezer::close);
        closing.countDown();
        try (lock) {
            boolean _ = sweeper.join(LAST_SWEEP_TIMEOUT);
        } catch (IOException e) {
            throw StorageException.io("cannot unlock the relay's directory", e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
