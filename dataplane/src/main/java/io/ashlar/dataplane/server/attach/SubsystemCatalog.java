package io.ashlar.dataplane.server.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.NodeNqn;
import io.ashlar.common.id.PublicationNqn;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.nvme.SubsystemDirectory;
import io.ashlar.dataplane.nvme.SubsystemDirectory.Port;
import io.ashlar.dataplane.shard.Placements;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.AuditSummary;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.PublishedSubsystem;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Finds and attaches the volumes and snapshots that are published to NVMe hosts. A volume can be
 * attached while the metadata group is unavailable, as {@link VolumeLookup} describes. A snapshot
 * cannot, because no coordinator would check its publication. Thread-safe.
 */
public final class SubsystemCatalog implements SubsystemDirectory {

    /** For discovery and for attaches each. The metadata client allows 64 requests in all. */
    private static final int MAX_QUERIES_IN_FLIGHT = 8;

    private static final int MAX_QUERIES_WAITING = 2048;
    private static final Duration QUERY_WAIT = Duration.ofSeconds(5);

    private final ClusterId cluster;
    private final BoundedQueries discoveries;
    private final VolumeLookup<VolumeId> lookup;
    private final BoundedQueries attaches;
    private final VolumeOpener opener;
    private final Supplier<Optional<NvmePort>> ownPort;
    private final Supplier<List<ServerRow>> servers;
    private final SnapshotAttachments snapshots;
    private final AuditSummary refusals;

    /**
     * Creates a catalog.
     *
     * @param ownPort returns this server's port, once it is recorded
     * @param servers returns the servers table as last read
     */
    public SubsystemCatalog(
            ClusterId cluster,
            MetadataClient client,
            Placements placements,
            VolumeOpener opener,
            Supplier<Optional<NvmePort>> ownPort,
            Supplier<List<ServerRow>> servers,
            AuditSummary refusals) {
        this.refusals = refusals;
        this.cluster = cluster;
        this.discoveries = bounded(client);
        this.attaches = bounded(client);
        this.lookup = new VolumeLookup<>(attaches::ask, placements);
        this.snapshots = new SnapshotAttachments(host -> published(client::ask, host));
        this.opener = opener;
        this.ownPort = ownPort;
        this.servers = servers;
    }

    @Override
    public void denied(String hostNqn, InetAddress source, String subsystemNqn) {
        refusals.add(
                AuditEntry.refusedHost(hostNqn, source.getHostAddress(), subsystemNqn),
                System.nanoTime());
    }

    private static BoundedQueries bounded(MetadataClient client) {
        return new BoundedQueries(
                client::ask, MAX_QUERIES_IN_FLIGHT, MAX_QUERIES_WAITING, QUERY_WAIT);
    }

    /** See {@link SnapshotAttachments#poll}. */
    public void pollSnapshots() {
        snapshots.poll();
    }

    /** See {@link VolumeLookup#expire}. */
    public void expireViews() {
        lookup.expire();
    }

    @Override
    public void discover(String hostNqn, Reply<List<Port>> reply) {
        Background.call(() -> ports(published(discoveries::ask, hostNqn)), reply);
    }

    private static List<PublishedSubsystem> published(
            Function<Query, Answer> metadata, String hostNqn) {
        Answer answer = metadata.apply(new Query.ListPublished(hostNqn));
        return Rejections.expect(answer, Answer.Published.class).subsystems();
    }

    /**
     * Omits the servers whose names cannot be resolved. If that leaves none for a subsystem, this
     * server is listed: a host would otherwise conclude that the publication has ended.
     */
    private List<Port> ports(List<PublishedSubsystem> subsystems) {
        Map<NvmePort, OptionalLong> processes = new HashMap<>();
        for (ServerRow row : servers.get()) {
            if (row.alive()) {
                row.nvme().ifPresent(port -> processes.put(port, OptionalLong.of(row.nonce())));
            }
        }
        Map<HostPort, InetSocketAddress> resolved = new HashMap<>();
        List<Port> ports = new ArrayList<>();
        for (PublishedSubsystem subsystem : subsystems) {
            BiConsumer<NvmePort, InetSocketAddress> list =
                    (port, address) ->
                            ports.add(
                                    new Port(
                                            subsystem.nqn(),
                                            address,
                                            port.slot(),
                                            isOnThisMachine(port, address),
                                            processes.getOrDefault(port, OptionalLong.empty())));
            int before = ports.size();
            for (NvmePort port : subsystem.ports()) {
                InetSocketAddress address =
                        resolved.computeIfAbsent(port.address(), HostPort::resolve);
                if (!address.isUnresolved()) {
                    list.accept(port, address);
                }
            }
            if (ports.size() == before) {
                ownPort.get().ifPresent(own -> list.accept(own, ownAddress(own, resolved)));
            }
        }
        return ports;
    }

    /** {@link Port#seenFrom} replaces a loopback address with the one that the host has reached. */
    private static InetSocketAddress ownAddress(
            NvmePort own, Map<HostPort, InetSocketAddress> resolved) {
        InetSocketAddress address = resolved.computeIfAbsent(own.address(), HostPort::resolve);
        return address.isUnresolved()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort())
                : address;
    }

    /** Debian maps a machine's own name to 127.0.1.1. Every machine has a "localhost". */
    private boolean isOnThisMachine(NvmePort port, InetSocketAddress resolved) {
        return ownPort.get().equals(Optional.of(port))
                || (resolved.getAddress().isLoopbackAddress() && !port.address().isLoopback());
    }

    @Override
    public void attach(PublicationNqn subsystem, String hostNqn, Reply<Namespace> reply) {
        Optional<NvmePort> port = ownPort.get();
        if (!subsystem.base().cluster().equals(cluster)) {
            reply.failed(ErrorCode.NOT_FOUND, subsystem + " belongs to another cluster");
        } else if (port.isEmpty()) {
            reply.failed(ErrorCode.UNAVAILABLE, "this server has no NVMe slot yet");
        } else {
            Request request = new Request(subsystem, hostNqn, port.get().slot(), reply);
            lookup.find(
                    subsystem.base().volume(),
                    new Query.ReadVolume(subsystem.base().volume()),
                    Reply.then(request::found, reply));
        }
    }

    /** One host's request to attach a subsystem. */
    private final class Request {

        private final PublicationNqn subsystem;
        private final String host;
        private final int slot;
        private final Reply<Namespace> reply;

        Request(PublicationNqn subsystem, String host, int slot, Reply<Namespace> reply) {
            this.subsystem = subsystem;
            this.host = host;
            this.slot = slot;
            this.reply = reply;
        }

        void found(VolumeLookup.Found found) {
            subsystem
                    .base()
                    .snapshot()
                    .ifPresentOrElse(id -> snapshot(found, id), () -> volume(found));
        }

        private void volume(VolumeLookup.Found found) {
            VolumeView view = found.view();
            Optional<Publication> publication = ofHost(view.volume().publications());
            if (view.volume().deleted()) {
                refuse(found, ErrorCode.NOT_FOUND, "was deleted");
            } else if (publication.isEmpty()) {
                refuse(found, ErrorCode.FENCED, "is not published to " + host);
            } else if (found.current()) {
                Background.call(
                        this::namespaceUuid,
                        Reply.of(
                                uuid -> attach(view, publication.get(), uuid),
                                (_, why) -> reply.failed(ErrorCode.UNAVAILABLE, why)));
            } else {
                attach(view, publication.get(), found.namespace().orElseThrow());
            }
        }

        /** The UUID cannot change while its volume is published to a host. */
        private UUID namespaceUuid() {
            Answer answer = attaches.ask(new Query.ReadIdentity(subsystem.base().volume()));
            return Rejections.expect(answer, Answer.Identity.class)
                    .adopted()
                    .map(DiskIdentity::uuid)
                    .orElseGet(subsystem::namespaceUuid);
        }

        private void attach(VolumeView view, Publication publication, UUID uuid) {
            lookup.remember(subsystem.base().volume(), view, Optional.of(uuid));
            opener.attach(
                    view,
                    publication.number(),
                    opened(
                            view,
                            uuid,
                            publication.requiresAuthentication(),
                            volume ->
                                    publication.readOnly() ? new ReadOnlyVolume(volume) : volume));
        }

        private void snapshot(VolumeLookup.Found found, SnapshotId id) {
            Optional<SnapshotRow> row =
                    found.view().namedSnapshots().stream()
                            .filter(snapshot -> snapshot.id().equals(id))
                            .findFirst();
            if (row.isEmpty()) {
                refuse(found, ErrorCode.NOT_FOUND, "does not exist");
            } else if (!found.current() || ofHost(row.get().publications()).isEmpty()) {
                refuse(found, ErrorCode.FENCED, "is not published to " + host);
            } else {
                boolean required =
                        ofHost(row.get().publications()).orElseThrow().requiresAuthentication();
                opener.open(
                        found.view(),
                        row.get(),
                        opened(
                                found.view(),
                                subsystem.namespaceUuid(),
                                required,
                                opened -> snapshots.watch(subsystem, host, required, opened)));
            }
        }

        /** A host must not use the publication of an NBD client by claiming that client's name. */
        private Optional<Publication> ofHost(Publications publications) {
            return publications
                    .of(NodeNqn.withoutNumber(host))
                    .filter(row -> Publications.isHost(row.node()))
                    .filter(this::isNamed);
        }

        /**
         * Whether the two NQNs name this publication and not an ended one. A Kubernetes node that
         * omits the number could be repeating the writes of any earlier publication.
         */
        private boolean isNamed(Publication row) {
            if (!subsystem.equals(row.nqn(subsystem.base()))) {
                return false;
            }
            return NodeNqn.parse(host)
                    .map(node -> node.number() == row.number())
                    .orElse(!NodeNqn.isNodeId(host) || row.readOnly() || row.number() == 1);
        }

        private void refuse(VolumeLookup.Found found, ErrorCode code, String reason) {
            if (found.current()) {
                reply.failed(code, subsystem + " " + reason);
            } else {
                reply.failed(ErrorCode.UNAVAILABLE, "the metadata group is unavailable");
            }
        }

        /**
         * A takeover can fail with the codes that make a host give up its path, for reasons that
         * pass. The host is told to try again, and its next lookup decides.
         */
        private Reply<AttachedVolume> opened(
                VolumeView view,
                UUID uuid,
                boolean requiresAuthentication,
                UnaryOperator<AttachedVolume> wrap) {
            return Reply.of(
                    volume ->
                            reply.done(
                                    new Namespace(
                                            new SingleReplyVolume(wrap.apply(volume)),
                                            uuid,
                                            view.volume().blockBytes(),
                                            slot,
                                            requiresAuthentication)),
                    (code, message) ->
                            reply.failed(
                                    code == ErrorCode.NOT_FOUND || code == ErrorCode.FENCED
                                            ? ErrorCode.UNAVAILABLE
                                            : code,
                                    message));
        }
    }
}
