package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToMirror;

/** A simulated link from coordinators or a snapshot reader to a process with mirrors. */
final class Link {

    /** The requesting side: the coordinators of a process, or a snapshot reader. */
    interface Owner {
        ServerProcess process();

        /** A mirror's reply has arrived. */
        void arrived(FromMirror message);

        void linkBroke(Link link);
    }

    private final long id;
    private final Owner owner;
    private final ServerProcess mirrors;
    private final Connection cable;
    private Connection.End sharer = () -> {};

    Link(long id, Owner owner, ServerProcess mirrors, Network network) {
        this.id = id;
        this.owner = owner;
        this.mirrors = mirrors;
        cable =
                network.cable(
                        owner.process(),
                        () -> owner.linkBroke(this),
                        mirrors,
                        () -> {
                            network.gone(this);
                            sharer.broke();
                        });
    }

    /** Shares the connection. {@code farEnd} is told of a break on the mirrors' side. */
    Connection share(Connection.End farEnd) {
        sharer = farEnd;
        return cable;
    }

    long id() {
        return id;
    }

    ServerProcess mirrors() {
        return mirrors;
    }

    void send(ToMirror message) {
        BugInjector injector = mirrors.server().world().injector();
        cable.there(() -> injector.arrive(mirrors, id, message));
    }

    void reply(FromMirror message) {
        cable.back(() -> owner.arrived(message));
    }

    /** Closes the owner's end. Messages that it has sent may still arrive. */
    void letGo() {
        cable.letGo();
    }
}
