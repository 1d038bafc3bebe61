package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.ToMirror;

/** What somebody and the process that holds mirrors say to each other. */
final class Link {

    /** Who asks over it: the coordinators of a process, or a reader of snapshots. */
    interface Owner {
        Life life();

        /** A mirror's answer is there. */
        void arrived(FromMirror message);

        void linkBroke(Link link);
    }

    private final long id;
    private final Owner owner;
    private final Life mirrors;
    private final Cable cable;
    private Cable.End sharer = () -> {};

    Link(long id, Owner owner, Life mirrors, Network network) {
        this.id = id;
        this.owner = owner;
        this.mirrors = mirrors;
        cable =
                network.cable(
                        owner.life(),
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
    Cable share(Cable.End farEnd) {
        sharer = farEnd;
        return cable;
    }

    long id() {
        return id;
    }

    Life mirrors() {
        return mirrors;
    }

    void send(ToMirror message) {
        Plant plant = mirrors.server().world().plant();
        cable.there(() -> plant.arrive(mirrors, id, message));
    }

    void reply(FromMirror message) {
        cable.back(() -> owner.arrived(message));
    }

    /** Its owner is done with it: what it has sent may still arrive. */
    void letGo() {
        cable.letGo();
    }
}
