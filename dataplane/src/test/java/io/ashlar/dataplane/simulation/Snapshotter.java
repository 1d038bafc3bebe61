package io.ashlar.dataplane.simulation;

import io.ashlar.common.config.Period;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * A simulated operator who takes and deletes snapshots, of one volume or of all as a group. It is
 * active in half of the runs, and in all that damage old versions. It has its own random source, so
 * it does not shift other draws.
 */
final class Snapshotter {

    private static final long SALT = 0x534e4150L;
    private static final Period HOURLY = Period.parse("1h");

    private final World world;
    private final SeededRandom rng;
    private final Map<String, Long> askedAt = new HashMap<>();
    private final Set<SnapshotId> deleted = new HashSet<>();
    private int made;
    private boolean over;

    Snapshotter(World world) {
        this.world = world;
        this.rng = new SeededRandom(world.seed() ^ SALT);
    }

    void begin() {
        if (rng.oneIn(2) || usesSchedules() || VersionDamage.happensIn(world.seed())) {
            later();
        }
    }

    /** Whether the snapshots of this run are taken by schedules, which keep all of them. */
    boolean usesSchedules() {
        return Math.floorMod(world.seed(), 19) == 16;
    }

    boolean hasDeleted(SnapshotRow row) {
        return deleted.contains(row.id());
    }

    /** Stops taking snapshots. */
    void stop() {
        over = true;
    }

    /** When a snapshot was asked for, as a tick of the history. */
    long askedAt(SnapshotRow row) {
        return askedAt.getOrDefault(row.name(), 0L);
    }

    private void later() {
        world.eventQueue().after(rng.skewed(Nanos.millis(50), Nanos.seconds(3)), this::act);
    }

    private void act() {
        if (over) {
            return;
        }
        if (!world.metadata().isDown()) {
            if (rng.oneIn(4)) {
                deleteOne();
            } else if (usesSchedules()) {
                runSchedule();
            } else {
                take();
            }
        }
        later();
    }

    private void take() {
        String name = "s" + ++made;
        askedAt.put(name, world.history().tick());
        boolean together = world.volumes().size() > 1 && rng.oneIn(2);
        List<Volume> volumes = together ? world.volumes() : List.of(rng.pick(world.volumes()));
        List<Command.WantedSnapshot> wanted =
                volumes.stream()
                        .map(volume -> new Command.WantedSnapshot(volume.name(), name))
                        .toList();
        submit(new Command.PlanSnapshots(new UUID(0x5A, made), wanted, made, together));
    }

    private void runSchedule() {
        List<String> volume = List.of(rng.pick(world.volumes()).name());
        long millis = ++made * HOURLY.seconds() * 1000;
        long tick = world.history().tick();
        if (submit(
                        new Command.SetSchedule(
                                volume,
                                ScheduleSettings.ofSnapshots(new Recurrence(HOURLY, 0), 200),
                                0))
                instanceof Answer.Schedules set) {
            submit(new Command.FireSchedule(set.schedules().getFirst().id(), millis, millis));
            world.metadata()
                    .tables()
                    .snapshots()
                    .rows()
                    .forEach(row -> askedAt.putIfAbsent(row.name(), tick));
        }
    }

    private void deleteOne() {
        List<SnapshotRow> rows = new ArrayList<>();
        world.metadata().tables().snapshots().rows().forEach(rows::add);
        if (!rows.isEmpty()) {
            SnapshotRow row = rng.pick(rows);
            deleted.add(row.id());
            submit(new Command.DeleteSnapshot(world.volume(row.volume()).name(), row.name()));
        }
    }

    private Answer submit(Command command) {
        Answer answer = world.metadata().catalog().submit(command);
        world.trace().add("operator", command + ": " + answer);
        return answer;
    }
}
