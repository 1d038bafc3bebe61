package io.ashlar.dataplane.simulation;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that a position (epoch, seq) always has the same content on all mirrors, and that no
 * record of an epoch exists before that epoch's activation. The exception is an epoch that found
 * all mirrors of the extent in sync, and has fenced them all (H37).
 */
final class PositionsMeanOneContent implements Checker {

    private static final String NAME = "positions mean one content";

    private record Key(ExtentId extent, Position position) {}

    private record Epoch(ExtentId extent, long epoch) {}

    private record Fence(MirrorId mirror, long epoch) {}

    private final World world;
    private final Set<Fence> fenced = new HashSet<>();
    private final Map<Key, Long> digests = new HashMap<>();
    private final Set<Epoch> activated = new HashSet<>();

    /** The extents' rows in each grant of an epoch. A repeated grant may have newer rows. */
    private final Map<Epoch, List<ExtentRow>> granted = new HashMap<>();

    PositionsMeanOneContent(World world) {
        this.world = world;
    }

    @Override
    public void granted(VolumeId volume, long epoch) {
        for (ExtentRow row : world.rows()) {
            if (row.volume().equals(volume)) {
                granted.computeIfAbsent(new Epoch(row.id(), epoch), _ -> new ArrayList<>())
                        .add(row);
            }
        }
    }

    @Override
    public void persisted(ModelMirror mirror, Standing next) {
        fenced.add(new Fence(mirror.id(), next.accepted()));
    }

    @Override
    public void changed(Command.MemberChange change, ExtentRow before, ExtentRow after) {
        if (change instanceof Command.Activate activate) {
            activated.add(new Epoch(activate.extent(), activate.epoch()));
        }
    }

    @Override
    public void appending(ModelMirror mirror, JournalRecord record) {
        if (!(record instanceof JournalRecord.Write write)) {
            return;
        }
        ExtentId extent = world.extentOf(mirror.id());
        long digest = digest(write.change());
        Long known = digests.putIfAbsent(new Key(extent, write.position()), digest);
        if (known != null && known != digest) {
            throw new Violation(
                    NAME, "extent " + extent + " has two changes at " + write.position());
        }
        Epoch epoch = new Epoch(extent, write.position().epoch());
        if (!activated.contains(epoch)
                && granted.getOrDefault(epoch, List.of()).stream()
                        .noneMatch(row -> needsNoActivation(row, epoch.epoch()))) {
            throw new Violation(
                    NAME, write.position() + " is written before the activation of its epoch");
        }
    }

    private boolean needsNoActivation(ExtentRow row, long epoch) {
        return !row.history().isEmpty()
                && !row.overridden()
                && row.inSync().containsAll(row.mirrors())
                && row.mirrors().stream()
                        .allMatch(mirror -> fenced.contains(new Fence(mirror, epoch)));
    }

    private static long digest(Change change) {
        long range = change.range().first() * 1_000_003 + change.range().count();
        return range * 31
                + switch (change) {
                    case Change.Data data -> Arrays.hashCode(data.payload().checksums());
                    case Change.Zero zero -> zero.trim() ? 1 : 2;
                    case Change.Snapshot(var id) -> 3 + id.value();
                };
    }
}
