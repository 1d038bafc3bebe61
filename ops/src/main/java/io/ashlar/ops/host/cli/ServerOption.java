package io.ashlar.ops.host.cli;

import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.ClientMachine;
import io.ashlar.ops.attach.NbdCluster;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.host.relay.ClusterOptions;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import picocli.CommandLine.Option;

/** The option {@code --server}, and how a host finds the servers without it. */
final class ServerOption {
    /** Each lookup has a client of the metadata group, and all guests may start at once. */
    private static final Semaphore LOOKUPS = new Semaphore(4);

    @Option(
            names = "--server",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "The NBD addresses to try, in order (default: all live servers).")
    private List<HostPort> servers = new ArrayList<>();

    NbdCluster cluster(Session session) {
        return cluster(session, servers);
    }

    /** Returns the options with which a process in another environment reaches the same cluster. */
    ClusterOptions options(Session session) {
        boolean listed =
                !servers.isEmpty() || session.tlsDirectory().flatMap(MachineList::in).isPresent();
        return new ClusterOptions(
                session.tlsDirectory().map(directory -> directory.toAbsolutePath().toString()),
                servers,
                listed ? List.of() : session.group());
    }

    /** The inverse of {@link #options}. */
    static NbdCluster cluster(Session.Connector connector, ClusterOptions options) {
        Session session = new Session(connector, new PrintWriter(Writer.nullWriter()));
        options.tls().map(Path::of).ifPresent(session::tls);
        session.group(options.metadata());
        return cluster(session, options.servers());
    }

    private static NbdCluster cluster(Session session, List<HostPort> given) {
        return new NbdCluster(
                new NbdConnector(session::tls),
                export -> given.isEmpty() ? find(session, export) : given);
    }

    /**
     * A host cannot ask the metadata group, and uses the list that its agent maintains. So does a
     * member while the group is down, or while too many wait for it.
     */
    private static List<HostPort> find(Session session, String export) {
        Optional<ClusterAddresses> known =
                session.tlsDirectory()
                        .map(ClusterAddresses::in)
                        .filter(all -> !all.nbd().isEmpty());
        if (known.isEmpty()) {
            LOOKUPS.acquireUninterruptibly();
        } else if (known.get().metadata().isEmpty() || !LOOKUPS.tryAcquire()) {
            return spread(known.get().nbd(), export);
        }
        // An attachment lasts for months, so it keeps no connection to the group.
        try (MetadataClient metadata = session.connect()) {
            return bestFirst(metadata, export);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE || known.isEmpty()) {
                throw e;
            }
            return spread(known.get().nbd(), export);
        } finally {
            LOOKUPS.release();
        }
    }

    /** Rotates the list, so that its first server does not get the clients of all volumes. */
    private static List<HostPort> spread(List<HostPort> servers, String export) {
        List<HostPort> rotated = new ArrayList<>(servers);
        Collections.rotate(rotated, AccessRules.volume(export).hashCode());
        return rotated;
    }

    private static List<HostPort> bestFirst(MetadataClient metadata, String export) {
        List<ServerRow> servers = metadata.listServers().servers();
        if (export.isEmpty()) {
            return servers.stream().filter(ServerRow::alive).map(ServerRow::nbdAddress).toList();
        }
        Query query =
                new Query.ShowVolume(
                        AccessRules.volume(export),
                        /* retained= */ SnapshotName.of(export).isPresent(),
                        /* former= */ true);
        VolumeView view = metadata.ask(query, Answer.Volume.class).view();
        return SnapshotName.of(export).isPresent()
                ? Addresses.of(view, servers)
                : Addresses.forOwner(view, servers, ClientMachine.local()::runs);
    }
}
