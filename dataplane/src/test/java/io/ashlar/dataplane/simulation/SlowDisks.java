package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.DeviceId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Makes disks slow and marks their devices, in one run in 7. Each process learns of the marks at
 * its own time. It has its own random source, so it does not affect other runs.
 */
final class SlowDisks {

    /** Lower seeds are left out, so that the stored seeds keep their runs. */
    static final long FIRST_SEED = 3000;

    private static final long SALT = 0x534c4f57L;

    private final World world;
    private final SeededRandom rng;
    private final List<Server> marked = new ArrayList<>();
    private boolean over;

    SlowDisks(World world) {
        this.world = world;
        this.rng = new SeededRandom(world.seed() ^ SALT);
    }

    static boolean happenIn(long seed) {
        return seed >= FIRST_SEED && seed % 7 == 4;
    }

    void begin() {
        if (happenIn(world.seed())) {
            change();
            announce();
        }
    }

    /**
     * Clears the marks, or in half of the runs marks all devices. Either way, no extent can do
     * without a mirror. The nemesis makes the disks fast again.
     */
    void relent() {
        over = true;
        marked.clear();
        if (rng.oneIn(2)) {
            marked.addAll(world.servers());
        }
    }

    private void change() {
        if (over) {
            return;
        }
        marked.forEach(server -> server.device().slowness(1));
        marked.clear();
        for (int count = rng.oneIn(4) ? 2 : 1; count > 0; count--) {
            marked.add(rng.pick(world.servers()));
        }
        marked.forEach(server -> server.device().slowness(rng.between(10, 60)));
        world.trace().add("slow disks", marked);
        world.eventQueue().after(rng.between(Nanos.millis(300), Nanos.seconds(5)), this::change);
    }

    private void announce() {
        Set<DeviceId> slow =
                marked.stream().map(server -> server.device().device()).collect(Collectors.toSet());
        rng.pick(world.servers())
                .process()
                .ifPresent(process ->
                        process.frontEnd().liveness().slowDevices(world.injector().slow(slow)));
        world.eventQueue().after(rng.between(Nanos.millis(10), Nanos.millis(100)), this::announce);
    }
}
