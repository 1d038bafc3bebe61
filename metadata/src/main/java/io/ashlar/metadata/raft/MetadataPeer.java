package io.ashlar.metadata.raft;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.ListenFailure;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.metrics.Export;
import io.ashlar.common.metrics.Metrics;
import io.ashlar.metadata.api.LocalPeer;
import io.ashlar.metadata.raft.machine.CatalogStateMachine;
import io.ashlar.metadata.raft.metrics.PeerMetrics;
import io.ashlar.metadata.raft.protocol.ClientSettings;
import io.ashlar.metadata.raft.protocol.Group;
import io.ashlar.metadata.raft.storage.Disk;
import io.ashlar.metadata.raft.storage.KnownCommits;
import io.ashlar.metadata.raft.storage.LogFiles;
import io.ashlar.metadata.raft.transport.ElectionGuard;
import io.ashlar.metadata.raft.transport.HeartbeatService;
import io.ashlar.metadata.raft.transport.RollbackCheck;
import io.ashlar.metadata.raft.transport.RolledBackPeers;
import io.ashlar.metadata.store.LiveTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;

/**
 * A running peer of the metadata group. Several may run in one process, each with its own directory
 * and port.
 */
public final class MetadataPeer implements AutoCloseable {

    private final PeerConfig config;
    private final PeerDirectory directory;
    private final LeaderDuties duties;
    private final RaftServer server;
    private final Optional<GroupJoiner> admission;
    private final ElectionGuard guard;
    private final PeerWatchdog watch;

    private MetadataPeer(
            PeerConfig config,
            PeerDirectory directory,
            LeaderDuties duties,
            RaftServer server,
            Optional<GroupJoiner> admission,
            ElectionGuard guard,
            PeerWatchdog watch) {
        this.config = config;
        this.directory = directory;
        this.duties = duties;
        this.server = server;
        this.admission = admission;
        this.guard = guard;
        this.watch = watch;
    }

    /**
     * Starts a peer that ends the process if it can no longer be trusted.
     *
     * @throws StorageException as {@link #start(PeerConfig, Halt)}
     */
    public static MetadataPeer start(PeerConfig config) {
        return start(config, Halt.PROCESS);
    }

    /**
     * Starts a peer, which is listening when this returns. The group is available a second or two
     * after a majority is running. A peer with an empty directory counts towards that majority only
     * once it has been brought up to date, or once all peers are running and empty.
     *
     * @throws StorageException {@code IN_USE} if the address or the directory is taken, {@code
     *     WRONG_CLUSTER} if the directory belongs to another peer, {@code WRONG_VERSION}, {@code
     *     CORRUPT} or {@code IO} if its content is unusable
     */
    public static MetadataPeer start(PeerConfig config, Halt halt) {
        return start(config, halt, Disk.REAL);
    }

    static MetadataPeer start(PeerConfig config, Halt halt, Disk disk) {
        return start(config, new JoinPolicy.Configured(config), halt, disk);
    }

    static MetadataPeer start(PeerConfig config, JoinPolicy policy, Halt halt, Disk disk) {
        checkAddress(config.listenAddress());
        PeerDirectory directory = PeerDirectory.open(config);
        LeaderDuties duties = new LeaderDuties(config, halt);
        CatalogStateMachine machine =
                new CatalogStateMachine(
                        config.directory(), duties, halt::now, Unchanged::new, disk);
        try {
            if (!directory.wasEmpty()) {
                new LogFiles(PeerDirectory.log(config.directory()), disk)
                        .check(directory.mayBeTorn());
            }
            KnownCommits commits = new KnownCommits(config.directory());
            ElectionGuard guard =
                    new ElectionGuard(duties.lease(), new RolledBackPeers(config.id(), commits));
            RaftServer server = build(config, directory, machine, duties, guard);
            directory.openedLog(); // first: Ratis writes to the log as soon as it starts
            server.start();

            Runnable begin = () -> duties.start(guard.around(server), machine.tables());
            Optional<GroupJoiner> admission = Optional.empty();
            if (directory.wasEmpty()) {
                admission =
                        Optional.of(
                                new GroupJoiner(config, policy, directory, server, halt, begin));
            } else {
                begin.run();
            }
            PeerWatchdog watch =
                    new PeerWatchdog(config, policy, server, commits, guard::isReached, halt);
            return new MetadataPeer(config, directory, duties, server, admission, guard, watch);
        } catch (IOException | RuntimeException e) {
            duties.close();
            machine.close(); // Ratis leaves it open if the log cannot be read
            directory.close();
            throw failure(config, e);
        }
    }

    /**
     * Starts a peer that joins only while the group has fewer than three, and is a standby
     * otherwise.
     *
     * @throws StorageException {@code INVALID} if the list of machines lacks this peer
     */
    public static MetadataPeer startAutomatic(PeerConfig config) {
        if (!ListedPeers.candidates(config.tls()).contains(config.self())) {
            throw StorageException.invalid(
                    "--auto-join needs the TLS directory of a machine named '%s', whose agent listens on the port after %s"
                            .formatted(config.id(), config.self().address()));
        }
        JoinPolicy policy =
                new JoinPolicy.Automatic(
                        config.self().address(), () -> ListedPeers.read(config.tls()));
        return start(config, policy, Halt.PROCESS, Disk.REAL);
    }

    /** Whether the peer of this directory has joined a group, and so keeps its log at a restart. */
    public static boolean hasJoined(Path directory) {
        return !PeerDirectory.isEmpty(directory);
    }

    /** Preloads RocksDB's native library, so that a peer starts sooner. */
    public static void link() {
        LiveTables.link();
    }

    /**
     * Checks that the address can be bound, by binding it briefly. If Ratis itself fails to bind
     * it, the exception has no readable cause.
     */
    private static void checkAddress(HostPort address) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(address.resolve());
        } catch (BindException e) {
            throw new StorageException(ErrorCode.IN_USE, ListenFailure.text(address, e), e);
        } catch (IOException e) {
            throw new StorageException(ErrorCode.INVALID, ListenFailure.text(address, e), e);
        }
    }

    private static RaftServer build(
            PeerConfig config,
            PeerDirectory directory,
            CatalogStateMachine machine,
            LeaderDuties duties,
            ElectionGuard guard)
            throws IOException {
        HeartbeatService service = new HeartbeatService(duties.streams());
        Parameters parameters = ClientSettings.parameters(config.tls());
        RollbackCheck check =
                new RollbackCheck(
                        duties.lease(), () -> machine.tables().read(view -> view.cluster().id()));
        RaftServer.Builder builder =
                RaftServer.newBuilder()
                        .setServerId(Group.peerId(config.self().address()))
                        .setProperties(RatisSettings.peer(config))
                        .setParameters(
                                service.addTo(check.into(guard.into(parameters)), config.tls()))
                        .setStateMachine(machine)
                        .setOption(StartupOption.RECOVER);
        if (!directory.wasEmpty()) {
            // Used only while the log has no configuration entry.
            builder.setGroup(
                    Group.of(
                            directory.owner().peers().stream().map(PeerAddress::address).toList()));
        }
        RaftServer server = builder.build();
        service.setServer(guard.around(server));
        return server;
    }

    private static StorageException failure(PeerConfig config, Exception e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
            if (cause instanceof StorageException known) {
                return known;
            }
        }
        return StorageException.io("metadata peer " + config.id() + " cannot start", e);
    }

    /**
     * Exports this peer's metrics, and the cluster's while it leads, until the result is closed.
     */
    public Export showIn(Metrics metrics) {
        return new PeerMetrics(metrics, config.id(), config.directory(), server, duties);
    }

    /** Returns this peer's own view of the cluster. */
    public LocalPeer local() {
        return new LocalTables(duties);
    }

    /** Returns the address on which this peer listens. */
    public HostPort address() {
        return config.self().address();
    }

    /** Returns whether this peer is the leader. */
    public boolean leads() {
        return duties.leads();
    }

    /**
     * Returns whether this peer has a vote. After an empty start it has none until it has joined.
     */
    public boolean isMember() {
        return admission.map(GroupJoiner::hasJoined).orElse(true);
    }

    /** Returns why the group could not rely on this peer yet; empty if it has caught up. */
    public Optional<String> notReady() {
        if (!isMember()) {
            return Optional.of("has not joined the group yet; a first start needs all peers");
        }
        return leads() ? Optional.empty() : guard.progress().obstacle(System.nanoTime());
    }

    /** For tests that inspect elections. */
    ElectionGuard guard() {
        return guard;
    }

    /** For tests that inspect or close the Ratis server. */
    RaftServer server() {
        return server;
    }

    /** Shuts the peer down cleanly, which takes about a second. */
    @Override
    public void close() {
        admission.ifPresent(GroupJoiner::close);
        watch.close();
        duties.close();
        try {
            server.close();
            if (new LogFiles(PeerDirectory.log(config.directory()), Disk.REAL).isClosed()) {
                directory.closedLog();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            directory.close();
        }
    }
}
