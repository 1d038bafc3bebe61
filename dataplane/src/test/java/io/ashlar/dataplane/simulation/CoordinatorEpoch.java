package io.ashlar.dataplane.simulation;

import io.ashlar.dataplane.coordinator.VolumeCoordinator;
import io.ashlar.dataplane.lease.ServedEpoch;
import io.ashlar.dataplane.lease.VolumeHost;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import java.util.HashSet;
import java.util.Set;

/** One epoch of a coordinator in a process, as seen by checkers, faults and planted bugs. */
final class CoordinatorEpoch {

    private final ServerProcess process;
    private final Volume volume;
    private final ServedEpoch served;
    private final Set<AttachedVolume> attachments = new HashSet<>();
    private boolean over;

    CoordinatorEpoch(ServerProcess process, Volume volume, ServedEpoch served) {
        this.process = process;
        this.volume = volume;
        this.served = served;
    }

    ServerProcess process() {
        return process;
    }

    Server server() {
        return process.server();
    }

    World world() {
        return server().world();
    }

    Volume volume() {
        return volume;
    }

    long epoch() {
        return served.number();
    }

    VolumeCoordinator coordinator() {
        return served.coordinator();
    }

    VolumeHost host() {
        return process.frontEnd().leases().host(volume.id());
    }

    boolean serves() {
        return served.serving();
    }

    boolean over() {
        return over;
    }

    /** The attachments that are neither detached nor lost. */
    Set<AttachedVolume> attachments() {
        return attachments;
    }

    void ended() {
        over = true;
    }

    /** Delivers a mirror's reply to its process. */
    void received(FromMirror message) {
        process.frontEnd().leases().received(message);
    }

    /** Delivers a forged answer of the metadata group to its coordinator. */
    void changed(Command.MemberChange change, Answer.MemberResult result) {
        if (!over) {
            coordinator().changed(change, result);
        }
    }

    @Override
    public String toString() {
        return server().id() + "/" + epoch();
    }
}
