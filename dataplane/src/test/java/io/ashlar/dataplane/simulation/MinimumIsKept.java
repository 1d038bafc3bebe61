package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.coordinator.Note;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Checks that slowness alone never takes an in-sync set below the volume's minimum, and that a
 * mirror removed as slow does not rejoin at once under the same coordinator, unless writes wait for
 * it. A mirror that leaves because it is avoided must leave two copies, too.
 */
final class MinimumIsKept implements Checker {

    private static final String NAME = "minimum in sync";
    private static final Set<String> AVOIDED =
            Set.of(
                    "its device is much slower than the others",
                    "its server is impaired",
                    "other files have filled its file system");
    private static final long REST = Nanos.millis(3900);

    private record Left(CoordinatorEpoch coordinatorEpoch, ExtentId extent, MirrorId mirror) {}

    private final World world;
    private final Map<Left, Long> left = new HashMap<>();

    MinimumIsKept(World world) {
        this.world = world;
    }

    @Override
    public void noted(CoordinatorEpoch coordinatorEpoch, Note note) {
        if (note instanceof Note.RemovalProposed removal && removal.slow()) {
            int members = world.row(removal.extent()).inSync().size();
            if (world.current(coordinatorEpoch) && members <= world.setup().minInSync()) {
                throw new Violation(NAME, "only " + members + " are in sync, yet " + removal);
            }
            left.put(
                    new Left(coordinatorEpoch, removal.extent(), removal.mirror()),
                    world.eventQueue().now());
        }
        if (note instanceof Note.RemovalProposed removal
                && AVOIDED.contains(removal.why())
                && world.current(coordinatorEpoch)) {
            checkCopiesWithout(removal);
        }
        if (note instanceof Note.MemberRemoved(ExtentId extent, _)
                && world.copies(world.row(extent)) < world.setup().minCopies()) {
            left.keySet().removeIf(was -> was.extent().equals(extent));
        }
        if (note instanceof Note.MemberAdded added) {
            Long since = left.remove(new Left(coordinatorEpoch, added.extent(), added.mirror()));
            if (since != null && world.eventQueue().now() - since < REST) {
                throw new Violation(NAME, added.mirror() + " was slow a moment ago");
            }
        }
    }

    private void checkCopiesWithout(Note.RemovalProposed removal) {
        long copies =
                world.row(removal.extent()).inSync().stream()
                        .filter(mirror -> !mirror.equals(removal.mirror()))
                        .map(world::serverOf)
                        .distinct()
                        .count();
        if (copies < 2
                || copies < world.setup().minInSync()
                || copies < world.setup().minCopies()) {
            throw new Violation(NAME, "only " + copies + " copies remain after " + removal);
        }
    }
}
