package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.coordinator.Note;
import java.util.HashMap;
import java.util.Map;

/** Tracks how long coordinators may keep mirrors out of sync for having been slow repeatedly. */
final class SlowBackoffs implements Checker {
    private static final long FIRST = Nanos.seconds(4);
    private static final long LONGEST = Nanos.seconds(300);

    private record Slow(CoordinatorEpoch by, MirrorId mirror) {}

    private final World world;
    private final Map<Slow, Long> lengths = new HashMap<>();
    private final Map<CoordinatorEpoch, Long> ends = new HashMap<>();

    SlowBackoffs(World world) {
        this.world = world;
    }

    @Override
    public void noted(CoordinatorEpoch by, Note note) {
        if (note instanceof Note.RemovalProposed removal && removal.slow()) {
            long length =
                    lengths.merge(
                            new Slow(by, removal.mirror()),
                            FIRST,
                            (last, _) -> Math.min(2 * last, LONGEST));
            ends.merge(by, world.eventQueue().now() + length, Math::max);
        }
    }

    /** The time at which the backoffs of the current coordinators are over. */
    long end() {
        return ends.entrySet().stream()
                .filter(end -> world.current(end.getKey()))
                .mapToLong(Map.Entry::getValue)
                .max()
                .orElse(0);
    }
}
