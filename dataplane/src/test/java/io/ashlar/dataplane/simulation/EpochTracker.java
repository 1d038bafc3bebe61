package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.lease.LeaseWatcher;
import io.ashlar.dataplane.lease.ServedEpoch;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.metadata.api.Command;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tracks the epochs of one process for the checkers, and ticks each of them. */
final class EpochTracker implements LeaseWatcher {

    private final ServerProcess process;
    private final World world;
    private final Map<VolumeId, CoordinatorEpoch> latest = new HashMap<>();
    private final List<CoordinatorEpoch> running = new ArrayList<>();

    EpochTracker(ServerProcess process) {
        this.process = process;
        this.world = process.server().world();
    }

    /** The epochs that have not stepped down. */
    List<CoordinatorEpoch> running() {
        return running;
    }

    /** The latest epoch of a volume that was coordinated here. It may have ended. */
    CoordinatorEpoch latest(VolumeId volume) {
        return Objects.requireNonNull(latest.get(volume));
    }

    @Override
    public void began(ServedEpoch epoch) {
        happened(epoch, "is coordinated under epoch " + epoch.number());
        CoordinatorEpoch coordinatorEpoch =
                new CoordinatorEpoch(process, world.volume(epoch.volume()), epoch);
        latest.put(epoch.volume(), coordinatorEpoch);
        running.add(coordinatorEpoch);
        epoch.sourceUser().ifPresent(user -> ModelRunner.connectLater(coordinatorEpoch, user));
        tickLater(coordinatorEpoch, epoch);
    }

    private void tickLater(CoordinatorEpoch coordinatorEpoch, ServedEpoch epoch) {
        process.after(
                world.rng().between(Nanos.millis(20), Nanos.millis(40)),
                () -> {
                    if (!coordinatorEpoch.over()) {
                        epoch.tick();
                        tickLater(coordinatorEpoch, epoch);
                    }
                });
    }

    @Override
    public void ended(ServedEpoch epoch, String why) {
        happened(epoch, "epoch " + epoch.number() + " resigned: " + why);
        CoordinatorEpoch coordinatorEpoch = latest(epoch.volume());
        coordinatorEpoch.ended();
        running.remove(coordinatorEpoch);
        world.watch().resigned(coordinatorEpoch);
    }

    @Override
    public void noted(ServedEpoch epoch, Note note) {
        world.trace().add(process.server().id().name(), note);
        world.watch().noted(latest(epoch.volume()), note);
    }

    @Override
    public void happened(ServedEpoch epoch, String what) {
        world.trace().add(process.server().id().name(), epoch.name() + " " + what);
    }

    @Override
    public void gaveUp(ServedEpoch epoch, Command.GiveUpSnapshot snapshot) {
        world.trace().add(process.server().id().name(), snapshot);
    }

    /** A real server would continue with the next epoch, but a simulation fails. */
    @Override
    public void broke(ServedEpoch epoch, Throwable cause) {
        throw cause instanceof RuntimeException thrown ? thrown : new IllegalStateException(cause);
    }

    @Override
    public AttachedVolume attached(ServedEpoch epoch, AttachedVolume volume) {
        return new WatchedVolume(latest(epoch.volume()), volume);
    }
}
