package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.coordinator.SnapshotReader;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Checks the property that reverts and incremental backups rely on: every block that differs
 * between two snapshots is listed as changed. It reads like a client, once the cluster is quiet.
 */
final class ChangedBlocksAreExact {

    private static final String NAME = "changed blocks are exact";
    private static final long BOUND = Nanos.seconds(5);

    private final World world;

    ChangedBlocksAreExact(World world) {
        this.world = world;
    }

    /** Compares each volume's newest snapshot with its oldest and its second newest. */
    void check() {
        for (Volume volume : world.volumes()) {
            VolumeView view = view(volume);
            List<SnapshotRow> rows = view.snapshots();
            if (rows.size() > 1
                    && !world.setup().clones()
                    && !overridden(volume)
                    && !damaged(volume)) {
                int[] newest = read(volume, view, rows.getLast());
                check(volume, view, rows.getFirst(), rows.getLast(), newest);
                if (rows.size() > 2) {
                    check(volume, view, rows.get(rows.size() - 2), rows.getLast(), newest);
                }
            }
        }
    }

    private VolumeView view(Volume volume) {
        Answer answer = world.metadata().catalog().ask(new Query.ReadVolume(volume.id()));
        return ((Answer.Volume) answer).view();
    }

    /** Faults may have destroyed every copy of an old version. */
    private boolean damaged(Volume volume) {
        return VersionDamage.happensIn(world.seed())
                && volume.extents().stream()
                        .flatMap(extent -> world.trustedMembers(extent).stream())
                        .anyMatch(ModelMirror::hasDamagedVersions);
    }

    /** An override may have destroyed a snapshot in its extent. */
    private boolean overridden(Volume volume) {
        return world.history().cuts().stream()
                .anyMatch(cut ->
                        cut.flushedAt() == 0
                                && volume.extents().contains(world.extents().get(cut.extent())));
    }

    private void check(
            Volume volume, VolumeView view, SnapshotRow then, SnapshotRow now, int[] later) {
        int[] earlier = read(volume, view, then);
        BitSet changed = changed(volume, view, then, now);
        for (int block = 0; block < Blocks.covering(volume.bytes()); block++) {
            if (!changed.get(block) && earlier[block] != later[block]) {
                throw new Violation(
                        NAME,
                        "block %d of %s differs between %s and %s, and has not changed"
                                .formatted(block, volume.name(), then.name(), now.name()));
            }
        }
    }

    /** Returns each block's checksum. Like a backup, it skips holes, which are the majority. */
    private int[] read(Volume volume, VolumeView view, SnapshotRow snapshot) {
        int blocks = (int) Blocks.covering(volume.bytes());
        Asking<byte[]> survey = (reader, done) -> reader.survey(0, blocks, reply(done));
        byte[] kinds = with(volume, view, snapshot, survey);
        BitSet data = new BitSet();
        for (int block = 0; block < blocks; block++) {
            data.set(block, kinds[block] == PageImage.DATA);
        }
        int[] sums = new int[blocks];
        Arrays.fill(sums, Checksum.ZERO_BLOCK);
        return with(volume, view, snapshot, (reader, done) -> read(reader, data, sums, done));
    }

    private static void read(SnapshotReader reader, BitSet left, int[] sums, Consumer<int[]> done) {
        if (left.isEmpty()) {
            done.accept(sums);
            return;
        }
        int first = left.nextSetBit(0);
        int count = left.nextClearBit(first) - first;
        left.clear(first, first + count);
        Consumer<Payload> found =
                run -> {
                    System.arraycopy(run.checksums(), 0, sums, first, count);
                    read(reader, left, sums, done);
                };
        reader.read(first, count, reply(found));
    }

    private BitSet changed(Volume volume, VolumeView view, SnapshotRow then, SnapshotRow now) {
        return with(
                volume,
                view,
                now,
                (reader, done) ->
                        changes(reader, SnapshotMark.of(then), 0, volume, new BitSet(), done));
    }

    private static void changes(
            SnapshotReader reader,
            SnapshotMark since,
            long offset,
            Volume volume,
            BitSet changed,
            Consumer<BitSet> done) {
        if (offset >= volume.bytes()) {
            done.accept(changed);
            return;
        }
        Consumer<List<Allocation>> found =
                runs -> {
                    long at = offset;
                    for (Allocation run : runs) {
                        long end = at + run.length();
                        if (run.kind() != Allocation.Kind.HOLE) {
                            changed.set((int) (at >> Blocks.SHIFT), (int) Blocks.covering(end));
                        }
                        at = end;
                    }
                    changes(reader, since, at, volume, changed, done);
                };
        reader.changes(since, reader, offset, volume.bytes() - offset, reply(found));
    }

    private interface Asking<T> {
        void ask(SnapshotReader reader, Consumer<T> done);
    }

    private <T> T with(Volume volume, VolumeView view, SnapshotRow snapshot, Asking<T> asking) {
        ServerProcess process = world.servers().getFirst().process().orElseThrow();
        SnapshotClient client = new SnapshotClient(process, volume, view, snapshot);
        List<T> got = new ArrayList<>();
        asking.ask(client.reader(), got::add);
        long bound = world.eventQueue().now() + BOUND;
        while (got.isEmpty() && world.eventQueue().now() < bound) {
            world.eventQueue().runUntil(world.eventQueue().now() + Nanos.millis(1));
        }
        client.close();
        return Optional.of(got)
                .filter(g -> !g.isEmpty())
                .map(List::getFirst)
                .orElseThrow(() -> new Violation(NAME, snapshot + " cannot be read"));
    }

    private static <T> Reply<T> reply(Consumer<T> then) {
        return Reply.of(
                then,
                (code, message) -> {
                    throw new Violation(NAME, code + ": " + message);
                });
    }
}
