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

/** Follows the epochs of one process for the checkers, and gives each its ticks. */
final class Tenures implements LeaseWatcher {

    private final Life life;
    private final World world;
    private final Map<VolumeId, Tenure> latest = new HashMap<>();
    private final List<Tenure> running = new ArrayList<>();

    Tenures(Life life) {
        this.life = life;
        this.world = life.server().world();
    }

    /** Those that have not stepped down. */
    List<Tenure> running() {
        return running;
    }

    /** Of a volume that was coordinated here; it may be over. */
    Tenure latest(VolumeId volume) {
        return Objects.requireNonNull(latest.get(volume));
    }

    @Override
    public void began(ServedEpoch epoch) {
        happened(epoch, "is coordinated under epoch " + epoch.number());
        Tenure tenure = new Tenure(life, world.volume(epoch.volume()), epoch);
        latest.put(epoch.volume(), tenure);
        running.add(tenure);
        tickLater(tenure, epoch);
    }

    private void tickLater(Tenure tenure, ServedEpoch epoch) {
        life.after(
                world.chance().between(Nanos.millis(20), Nanos.millis(40)),
                () -> {
                    if (!tenure.over()) {
                        epoch.tick();
                        tickLater(tenure, epoch);
                    }
                });
    }

    @Override
    public void ended(ServedEpoch epoch, String why) {
        happened(epoch, "epoch " + epoch.number() + " resigned: " + why);
        Tenure tenure = latest(epoch.volume());
        tenure.ended();
        running.remove(tenure);
        world.watch().resigned(tenure);
    }

    @Override
    public void noted(ServedEpoch epoch, Note note) {
        world.trace().add(life.server().id().name(), note);
        world.watch().noted(latest(epoch.volume()), note);
    }

    @Override
    public void happened(ServedEpoch epoch, String what) {
        world.trace().add(life.server().id().name(), epoch.name() + " " + what);
    }

    @Override
    public void gaveUp(ServedEpoch epoch, Command.GiveUpSnapshot snapshot) {
        world.trace().add(life.server().id().name(), snapshot);
    }

    /** A server would go on with the next epoch; a run ends here. */
    @Override
    public void broke(ServedEpoch epoch, Throwable cause) {
        throw cause instanceof RuntimeException thrown ? thrown : new IllegalStateException(cause);
    }

    @Override
    public AttachedVolume attached(ServedEpoch epoch, AttachedVolume volume) {
        return new WatchedVolume(latest(epoch.volume()), volume);
    }
}
