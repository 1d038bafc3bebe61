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
import io.ashlar.metadata.model.VolumeView;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The volumes of one loop, served here or through the server that has their lease. On that loop.
 */
public final class Leases {

    private final LeaseContext context;
    private final LeaseWatcher watcher;
    private final Map<VolumeId, VolumeHost> hosts = new LinkedHashMap<>();

    /** Without volumes. */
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

    /** What is forwarded from here. */
    public Forwarder forwarder() {
        return context.forwarder();
    }

    /** What other servers forward to here. */
    public HostedSessions hostedSessions() {
        return context.hostedSessions();
    }

    /** The host of a volume, made if there is none yet. */
    public VolumeHost host(VolumeId volume) {
        return hosts.computeIfAbsent(volume, id -> new VolumeHost(id, context, watcher));
    }

    /** The same, which goes by the name in these rows from now on. */
    public VolumeHost host(VolumeView view) {
        VolumeHost host = host(view.volume().id());
        host.named(view.volume().name());
        return host;
    }

    /** The epochs that are coordinated here now; each needs its ticks. */
    public List<ServedEpoch> epochs() {
        List<ServedEpoch> epochs = new ArrayList<>();
        for (VolumeHost host : hosts.values()) {
            host.epoch().ifPresent(epochs::add);
        }
        return epochs;
    }

    /** The volumes coordinated here whose mirrors are about to come or go, or are missing. */
    public List<VolumeId> unsettled() {
        return epochs().stream()
                .filter(epoch -> epoch.coordinator().unsettled())
                .map(ServedEpoch::volume)
                .toList();
    }

    /** Whether {@link #attach} would need nothing of the metadata group (P9). */
    public boolean reaches(VolumeId volume) {
        VolumeHost host = hosts.get(volume);
        return (host != null && host.serving()) || forwarder().reaches(volume);
    }

    /** Finds routes for a client that names this publication of the volume, or 0 for none. */
    public FailoverVolume.Guide guide(VolumeHost host, long publication) {
        return (lost, reply) -> new RouteSearch(context, host, publication, reply).begin(lost);
    }

    /**
     * Opens a volume for a client of this server, wherever it is served.
     *
     * @param publication that the client names; 0 for none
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

    /** The client begins when nothing older of it can land on what it writes. */
    private static void arrive(FailoverVolume volume, Reply<AttachedVolume> reply) {
        volume.arrive(
                Reply.of(
                        _ -> reply.done(volume),
                        (code, message) -> {
                            volume.detach();
                            reply.failed(code, message);
                        }));
    }

    /** A mirror has answered a coordinator. */
    public void received(FromMirror message) {
        Consumer<FromMirror> receiver = context.receivers().get(message.mirror());
        if (receiver != null) {
            receiver.accept(message);
        }
    }

    /** The link to a server came up or went down. */
    public void linked(ServerId server, boolean up) {
        epochs().forEach(epoch -> epoch.linked(server, up));
        forwarder().linked(server, up);
    }

    private final class Served implements HostedSessions.Served {

        @Override
        public void attach(VolumeId volume, Reply<Route> reply) {
            // One that was never seen here is taken over like any other: a handover comes this way.
            host(volume).attach(reply);
        }

        @Override
        public void callRoll(VolumeId volume) {
            host(volume).callRoll();
        }
    }
}
