package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.FromHolder;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToHolder;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.dataplane.net.wire.Identity;
import io.netty.channel.EventLoop;

/** The link over which one process forwards to another, as the lease holder sees it. */
final class ForwardLink implements PeerLink<FromPeer> {

    private final FrontEnd forwarder;
    private final FrontEnd holder;
    private final Connection cable;
    private final Link toMirrors;

    /** Shares the connection that carries the messages between coordinators and mirrors. */
    ForwardLink(FrontEnd forwarder, Link toMirrors) {
        this.forwarder = forwarder;
        this.holder = toMirrors.mirrors().frontEnd();
        this.toMirrors = toMirrors;
        this.cable = toMirrors.share(() -> holder.hostedSessions().closed(this));
    }

    Link toMirrors() {
        return toMirrors;
    }

    /** Sends a request from the forwarding process. */
    void ask(ToHolder message) {
        cable.there(() -> {
            trace(holder, message);
            injector().forwarded(holder, this, message);
        });
    }

    @Override
    public void send(FromPeer message) {
        FromHolder reply = (FromHolder) message;
        cable.back(() -> {
            trace(forwarder, reply);
            injector().returned(forwarder, holder(), reply);
        });
    }

    private static void trace(FrontEnd at, Object message) {
        at.world().trace().add("to " + at.process().server(), message);
    }

    /** The identity of the forwarding process. */
    Identity forwarder() {
        return forwarder.process().identity();
    }

    /** The server to which it forwards. */
    ServerId holder() {
        return holder.process().server().id();
    }

    private BugInjector injector() {
        return forwarder.world().injector();
    }

    /** The forwarding process has ended. */
    void letGo() {
        cable.letGo();
    }

    @Override
    public Identity peer() {
        return injector().identity(this, forwarder());
    }

    @Override
    public EventLoop loop() {
        return holder.loop();
    }

    @Override
    public void close(String reason) {
        cable.breakNow();
    }
}
