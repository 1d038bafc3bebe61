package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToMirror;

/** What somebody and the process that holds mirrors say to each other. */
final class Link {

    /** Who asks over it: the coordinators of a process, or a reader of snapshots. */
    interface Owner {
        ServerProcess process();

        /** A mirror's answer is there. */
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

    /**
     * Its cable, for other messages too; {@code farEnd} hears of the break at the mirrors' side.
     */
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

    /** Its owner is done with it: what it has sent may still arrive. */
    void letGo() {
        cable.letGo();
    }
}
