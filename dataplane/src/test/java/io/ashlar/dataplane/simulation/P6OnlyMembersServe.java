package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.EpochStart;
import io.ashlar.metadata.model.ExtentRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks P6: the in-sync set is never empty, only its members are read or copied from (after an
 * override, only the promoted mirror), and the epoch history increases strictly in both fields. A
 * repair may search any mirror for the old versions of a damaged block.
 */
final class P6OnlyMembersServe implements Checker {

    private static final String NAME = "P6 only members serve";

    private final World world;

    /** The members as the current coordinator may know them. It learns of changes later. */
    private final Map<ExtentId, Set<MirrorId>> members = new HashMap<>();

    private final Map<ExtentId, BlockSet> damaged = new HashMap<>();

    P6OnlyMembersServe(World world) {
        this.world = world;
    }

    @Override
    public void changed(Command.MemberChange change, ExtentRow before, ExtentRow after) {
        if (after.inSync().isEmpty()) {
            throw new Violation(NAME, "the in-sync set is empty after " + change);
        }
        switch (change) {
            case Command.Activate activate ->
                    members.put(after.id(), new HashSet<>(activate.keep()));
            case Command.AddMember add -> members(after.id()).add(add.mirror());
            case Command.RecordLossTold _ -> {}
            case Command.RemoveMember _ -> {} // when the coordinator notes it
        }
        List<EpochStart> history = after.history();
        for (int i = 1; i < history.size(); i++) {
            if (history.get(i - 1).epoch() >= history.get(i).epoch()
                    || history.get(i - 1).firstSeq() >= history.get(i).firstSeq()) {
                throw new Violation(NAME, "the history does not grow: " + history);
            }
        }
    }

    @Override
    public void overridden(ExtentRow row) {
        members.put(row.id(), new HashSet<>(row.inSync()));
    }

    private Set<MirrorId> members(ExtentId extent) {
        return members.computeIfAbsent(extent, e -> new HashSet<>(world.row(e).inSync()));
    }

    @Override
    public void noted(CoordinatorEpoch coordinatorEpoch, Note note) {
        if (note instanceof Note.MemberRemoved removed && world.current(coordinatorEpoch)) {
            members(removed.extent()).retainAll(world.row(removed.extent()).inSync());
        }
    }

    @Override
    public void damaged(ModelMirror mirror, int block) {
        damaged.computeIfAbsent(world.extentOf(mirror.id()), _ -> new BlockSet())
                .add(new BlockRange(block, 1));
    }

    private boolean onlyDamaged(ExtentId extent, MirrorRequest.ReadImage read) {
        BlockSet others = new BlockSet();
        others.addPage(read.page(), read.mask());
        others.removePage(
                read.page(), damaged.getOrDefault(extent, new BlockSet()).mask(read.page()));
        return others.isEmpty();
    }

    @Override
    public void sent(CoordinatorEpoch coordinatorEpoch, ServerId server, ToMirror message) {
        ExtentId extent = world.extentOf(message.mirror());
        boolean reads =
                switch (message.request()) {
                    case MirrorRequest.ReadImage read -> !onlyDamaged(extent, read);
                    case MirrorRequest.ListRuns list -> !list.ofSnapshot();
                    case MirrorRequest.Read _,
                            MirrorRequest.ReadTail _,
                            MirrorRequest.ListZeros _ ->
                            true;
                    case MirrorRequest.Fence _,
                            MirrorRequest.Ask _,
                            MirrorRequest.Release _,
                            MirrorRequest.Write _,
                            MirrorRequest.Flush _,
                            MirrorRequest.Member _,
                            MirrorRequest.ListChanged _,
                            MirrorRequest.StartResync _,
                            MirrorRequest.CopyPage _,
                            MirrorRequest.CopyZeros _,
                            MirrorRequest.JoinReady _,
                            MirrorRequest.Repair _,
                            MirrorRequest.ListCuts _,
                            MirrorRequest.ReadAsOf _ ->
                            false;
                };
        if (reads
                && world.current(coordinatorEpoch)
                && !members(extent).contains(message.mirror())) {
            throw new Violation(
                    NAME,
                    coordinatorEpoch
                            + " reads from mirror "
                            + message.mirror()
                            + ", which is stale");
        }
    }
}
