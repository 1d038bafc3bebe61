package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.coordinator.Note;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.SnapshotRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that no automatic action makes a readable block of a volume or snapshot unreadable (H39).
 *
 * <ul>
 *   <li>A retiring mirror leaves only if the others can read every version that it can. Damage that
 *       happens after the coordinator has read or written the block there is exempt.
 *   <li>A copy does not replace a readable version with a lost one. On a resync target, this holds
 *       for the versions that it is known to share with the extent.
 *   <li>In the end, a version that one mirror can read is readable on all.
 * </ul>
 */
final class ReadableStaysReadable implements Checker {

    private static final String NAME = "readable stays readable";

    private record MirrorInEpoch(MirrorId mirror, long epoch) {}

    /** What a coordinator has seen of a mirror. */
    private static final class Seen {
        /** Whether it has listed all written blocks, so that it knows later ones as it writes. */
        private boolean listedAll;

        /** The seq after which it last listed the changes. */
        private long listedAfter;

        private final BlockSet blocks = new BlockSet();
        private final Set<Integer> damagedLater = new HashSet<>();
    }

    /** The blocks of a resync target whose versions up to a seq can repair other mirrors. */
    private record Shared(long through, BlockSet except) {}

    private final World world;
    private final Map<MirrorInEpoch, Seen> seen = new HashMap<>();
    private final Map<MirrorId, Shared> shared = new HashMap<>();
    private final Set<Command.MemberChange> retirements = new HashSet<>();
    private final Set<ExtentId> overridden = new HashSet<>();

    ReadableStaysReadable(World world) {
        this.world = world;
    }

    private Seen seen(MirrorId mirror, long epoch) {
        return seen.computeIfAbsent(new MirrorInEpoch(mirror, epoch), _ -> new Seen());
    }

    @Override
    public void sent(CoordinatorEpoch from, ServerId server, ToMirror message) {
        Seen there = seen(message.mirror(), message.epoch());
        if (message.request() instanceof MirrorRequest.ListChanged list) {
            there.listedAll |= list.after() == 0;
            there.listedAfter = list.after();
        } else if (message.request() instanceof MirrorRequest.ReadImage read) {
            there.blocks.addPage(read.page(), read.mask());
        } else if (message.request() instanceof MirrorRequest.CopyPage copy) {
            there.blocks.addPage(copy.image().page(), copy.image().mask());
        } else if (message.request() instanceof MirrorRequest.Write write && there.listedAll) {
            there.blocks.add(write.record().change().range());
        }
    }

    @Override
    public void damaged(ModelMirror mirror, int block) {
        seen.forEach((key, there) -> {
            if (key.mirror.equals(mirror.id()) && there.blocks.contains(block)) {
                there.damagedLater.add(block);
            }
        });
    }

    @Override
    public void overridden(ExtentRow row) {
        overridden.add(row.id());
    }

    @Override
    public void noted(CoordinatorEpoch by, Note note) {
        if (note instanceof Note.RemovalProposed removal && removal.moves()) {
            ExtentRow row = world.row(removal.extent());
            retirements.add(
                    new Command.RemoveMember(
                            row.id(), by.epoch(), row.setVersion(), removal.mirror()));
        }
    }

    @Override
    public void changed(Command.MemberChange change, ExtentRow before, ExtentRow after) {
        if (change instanceof Command.RemoveMember removal && retirements.contains(change)) {
            List<ModelMirror> others = world.trustedMembers(after.id());
            if (others.size() == after.inSync().size()) { // else a fault has just destroyed one
                world.stored(removal.mirror())
                        .ifPresent(retired -> checkRetired(retired, others, removal.epoch()));
            }
        }
    }

    private void checkRetired(ModelMirror retired, List<ModelMirror> others, long epoch) {
        List<Cut> snapshots = snapshots(retired);
        for (int i = 0; i < retired.blocks(); i++) {
            int block = i;
            for (StoredBlock version : retired.cell(block).versions(snapshots)) {
                if (!version.rotten()
                        && others.stream().allMatch(m -> m.hasDamaged(block, version.seq()))
                        && others.stream()
                                .noneMatch(m -> seen(m.id(), epoch).damagedLater.contains(block))) {
                    throw new Violation(
                            NAME,
                            "mirror %s has retired with the last good copy of block %d, %s"
                                    .formatted(retired.id(), block, version));
                }
            }
        }
    }

    /** The mirror's snapshots that exist. An override may have destroyed them. */
    private List<Cut> snapshots(ModelMirror mirror) {
        if (overridden.contains(world.extentOf(mirror.id()))) {
            return List.of();
        }
        Set<Long> taken = new HashSet<>();
        for (SnapshotRow row : world.metadata().tables().snapshots().rows()) {
            if (row.taken()) {
                taken.add(row.id().value());
            }
        }
        return mirror.cuts().stream()
                .filter(cut -> taken.contains(cut.snapshot().value()))
                .toList();
    }

    @Override
    public void appending(ModelMirror mirror, JournalRecord record) {
        if (record instanceof JournalRecord.ResyncStart start) {
            BlockSet except = new BlockSet(mirror.stale());
            except.addAll(mirror.rottenBlocks()); // their old versions cannot be read
            long through = seen(mirror.id(), start.start().epoch()).listedAfter;
            shared.put(mirror.id(), new Shared(through, except));
        } else if (record instanceof JournalRecord.CopyPage(PageImage image)) {
            for (int i = 0; i < image.kinds().length; i++) {
                if (image.kinds()[i] == PageImage.LOST) {
                    checkReplaced(mirror, image.block(i), image.seqs()[i]);
                }
            }
        }
    }

    private void checkReplaced(ModelMirror mirror, long block, long seq) {
        Shared known = shared.get(mirror.id());
        boolean valid =
                !mirror.stale().contains(block)
                        || (known != null && seq <= known.through && !known.except.contains(block));
        if (valid
                && mirror.canRead(block, seq)
                && snapshots(mirror).stream()
                        .anyMatch(cut -> mirror.cell(block).asOf(cut.at().seq()).seq() == seq)) {
            throw new Violation(
                    NAME,
                    "a copy replaces seq %d of block %d on mirror %s with a lost version"
                            .formatted(seq, block, mirror.id()));
        }
    }

    @Override
    public void quiet() {
        for (ExtentRow row : world.rows()) {
            List<ModelMirror> members = world.trustedMembers(row.id());
            members.forEach(member -> checkRepaired(member, members));
        }
    }

    private void checkRepaired(ModelMirror mirror, List<ModelMirror> members) {
        List<Cut> snapshots = snapshots(mirror);
        for (int i = 0; i < mirror.blocks(); i++) {
            int block = i;
            for (StoredBlock old : mirror.cell(block).oldVersions(snapshots)) {
                if (old.rotten() && members.stream().anyMatch(m -> m.canRead(block, old.seq()))) {
                    throw new Violation(
                            NAME,
                            "block %d of mirror %s, %s, was never repaired"
                                    .formatted(block, mirror.id(), old));
                }
            }
        }
    }
}
