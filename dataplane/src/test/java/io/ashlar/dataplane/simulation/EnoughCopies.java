package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.metadata.model.LocationRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a write is acknowledged only after the devices of the volume's minimum number of
 * servers have stored it.
 */
final class EnoughCopies implements Checker {

    private record Stamp(ExtentId extent, long epoch, long stamp) {}

    private final World world;
    private final PositionTracker sequenced;

    /** The servers that have appended each write, even if they have lost it since. */
    private final Map<Stamp, Set<ServerId>> appended = new HashMap<>();

    EnoughCopies(World world, PositionTracker sequenced) {
        this.world = world;
        this.sequenced = sequenced;
    }

    @Override
    public void appended(ModelMirror mirror, JournalRecord record) {
        if (world.setup().minCopies() > 1
                && record instanceof JournalRecord.Write write
                && write.change() instanceof Change.Data data) {
            LocationRow at = world.location(mirror.id());
            for (int unit = 0; unit < Content.UNITS_PER_BLOCK * data.payload().blocks(); unit++) {
                Stamp stamp =
                        new Stamp(
                                at.extent(),
                                write.position().epoch(),
                                Content.stamp(data.payload().bytes(), unit));
                appended.computeIfAbsent(stamp, _ -> new HashSet<>()).add(at.server());
            }
        }
    }

    @Override
    public void executed(CoordinatorEpoch coordinatorEpoch, Op.Write write) {
        if (world.setup().minCopies() > 1) {
            for (int unit = write.first(); unit < write.first() + write.units(); unit++) {
                check(coordinatorEpoch.epoch(), write, unit);
            }
        }
    }

    private void check(long epoch, Op.Write write, int unit) {
        int extentUnits = world.setup().extentUnits();
        ExtentId extent = world.extents().get(unit / extentUnits);
        Set<ServerId> servers =
                new HashSet<>(
                        appended.getOrDefault(new Stamp(extent, epoch, write.stamp()), Set.of()));
        // A mirror that has joined since may have received the write, or a newer one, by resync.
        long seq = sequenced.position(extent, epoch, write.stamp()).orElseThrow().seq();
        for (ModelMirror member : world.trustedMembers(extent)) {
            if (member.cell(unit % extentUnits / Content.UNITS_PER_BLOCK).seq() >= seq) {
                servers.add(world.location(member.id()).server());
            }
        }
        if (servers.size() < world.setup().minCopies()) {
            throw new Violation(
                    "minimum number of copies",
                    write + " is acknowledged, but is only on " + servers);
        }
    }
}
