package io.ashlar.dataplane.lease;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.forward.FailoverVolume;
import io.ashlar.dataplane.forward.Forwarder;
import io.ashlar.dataplane.forward.HostedSessions;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SourceUser;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Manages the volumes of one event loop. For each volume, this server either is the coordinator or
 * forwards client I/O to the lease holder. All calls run on that loop.
 */
public final class Leases {

    private final LeaseContext context;
    private final LeaseWatcher watcher;
    private final Map<VolumeId, VolumeHost> hosts = new LinkedHashMap<>();

    /** Creates an instance without volumes. */
    public Leases(Local local, LeasePort port, ControlPlane control, LeaseWatcher watcher) {
        this.watcher = watcher;
        this.context =
                new LeaseContext(
                        local,
                        port,
                        control,
                        new Forwarder(port.loop(), port),
                        new HostedSessions(new Served()),
                        new HashMap<>());
    }

    /** Returns the sessions through which this server forwards to others. */
    public Forwarder forwarder() {
        return context.forwarder();
    }

    /** Returns the sessions through which other servers forward to this one. */
    public HostedSessions hostedSessions() {
        return context.hostedSessions();
    }

    /** Returns the host of a volume, creating it if needed. */
    public VolumeHost host(VolumeId volume) {
        return hosts.computeIfAbsent(volume, id -> new VolumeHost(id, context, watcher));
    }

    /** Returns the host of a volume, and updates its name from these rows. */
    public VolumeHost host(VolumeView view) {
        VolumeHost host = host(view.volume().id());
        host.named(view.volume());
        return host;
    }

    /** Returns the volumes that have a host. */
    public List<VolumeId> known() {
        return List.copyOf(hosts.keySet());
    }

    /**
     * Stops coordinating a volume that no longer exists, and frees its host. The host of an
     * existing volume must stay, because it knows which epochs were used (H13).
     */
    public void remove(VolumeId volume) {
        Optional.ofNullable(hosts.remove(volume)).ifPresent(VolumeHost::remove);
    }

    /** Rejects the other servers that have waited for a takeover since the previous call. */
    public void expireWaiters() {
        List.copyOf(hosts.values()).forEach(VolumeHost::expireWaiters);
    }

    /** Returns the epochs that are coordinated here. The caller must tick each of them. */
    public List<ServedEpoch> epochs() {
        List<ServedEpoch> epochs = new ArrayList<>();
        for (VolumeHost host : hosts.values()) {
            host.epoch().ifPresent(epochs::add);
        }
        return epochs;
    }

    /** Returns the volumes coordinated here whose rows should be polled for changes. */
    public List<VolumeId> unsettled() {
        return epochs().stream()
                .filter(epoch -> epoch.coordinator().unsettled())
                .map(ServedEpoch::volume)
                .toList();
    }

    /**
     * Returns the leases whose clients have all been attached through one other server for {@code
     * delay}. Call it periodically.
     *
     * @param inService whether a server may be given leases
     */
    public List<MisplacedLease> misplaced(Duration delay, Predicate<ServerId> inService) {
        return hosts.values().stream()
                .flatMap(host -> host.misplaced(delay, inService).stream())
                .toList();
    }

    /** Whether {@link #attach} can succeed without the metadata group (P9). */
    public boolean reaches(VolumeId volume) {
        VolumeHost host = hosts.get(volume);
        return (host != null && host.serving()) || forwarder().reaches(volume);
    }

    /**
     * Returns an earlier row of an attached volume with the newest names that this server knows.
     */
    public VolumeRow withNewestNames(VolumeRow row) {
        VolumeHost host = hosts.get(row.id());
        return host == null ? row : host.withNewestNames(row);
    }

    /**
     * Whether this server, as the coordinator, knows that no newer snapshot has this one's name.
     */
    public boolean keepsName(SnapshotRow snapshot) {
        return Optional.ofNullable(hosts.get(snapshot.volume()))
                .flatMap(VolumeHost::epoch)
                .filter(epoch -> epoch.serving() && epoch.snapshots().contains(snapshot.id()))
                .isPresent();
    }

    /**
     * See {@link ServedEpoch#sourceUser}. It is empty unless this server coordinates the volume.
     */
    public Optional<SourceUser> sourceUser(VolumeId volume) {
        return Optional.ofNullable(hosts.get(volume))
                .flatMap(VolumeHost::epoch)
                .flatMap(ServedEpoch::sourceUser);
    }

    /** Returns a volume's publications, if this server coordinates it. */
    public Optional<Publications> publications(VolumeId volume) {
        return Optional.ofNullable(hosts.get(volume))
                .flatMap(VolumeHost::epoch)
                .map(ServedEpoch::publications);
    }

    /**
     * Returns a route finder for a client. {@code publication} is the publication number that the
     * client names, or 0 if it names none.
     */
    public FailoverVolume.Guide guide(VolumeHost host, long publication) {
        return (lost, reply) -> new RouteSearch(context, host, publication, reply).begin(lost);
    }

    /**
     * Opens a volume for a client of this server, wherever it is coordinated.
     *
     * @param publication the publication that the client names; 0 for none
     */
    public void attach(VolumeView view, long publication, Reply<AttachedVolume> reply) {
        VolumeHost host = host(view);
        FailoverVolume.Guide guide = guide(host, publication);
        EventLoop loop = context.port().loop();
        Consumer<Route> found =
                route ->
                        arrive(
                                new FailoverVolume(loop, guide, host.unflushedWrites(), route),
                                reply);
        guide.find(Optional.empty(), Reply.then(found, reply));
    }

    /** Replies once none of the client's older requests can overwrite its new writes. */
    private static void arrive(FailoverVolume volume, Reply<AttachedVolume> reply) {
        volume.arrive(
                Reply.of(
                        _ -> reply.done(volume),
                        (code, message) -> {
                            volume.detach();
                            reply.failed(code, message);
                        }));
    }

    /** Passes a mirror's reply to its coordinator. */
    public void received(FromMirror message) {
        Consumer<FromMirror> receiver = context.receivers().get(message.mirror());
        if (receiver != null) {
            receiver.accept(message);
        }
    }

    /** Returns the servers whose links the coordinators and forwarding sessions rely on. */
    public Set<ServerId> linksNeeded() {
        Set<ServerId> servers = new HashSet<>(forwarder().holders());
        epochs().forEach(epoch -> servers.addAll(epoch.coordinator().servers()));
        return servers;
    }

    /** The link to a server came up or went down. */
    public void linked(ServerId server, boolean up) {
        epochs().forEach(epoch -> epoch.linked(server, up));
        forwarder().linked(server, up);
    }

    private final class Served implements HostedSessions.Served {

        @Override
        public void attach(VolumeId volume, ServerId through, Reply<Route> reply) {
            // A volume that this server does not know yet is taken over like any other. That is how
            // the successor in a handover starts.
            host(volume).attach(through, reply);
        }

        @Override
        public void callRoll(VolumeId volume) {
            host(volume).callRoll();
        }
    }
}
