package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.metadata.model.Origin;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A mirror on a simulated device: the result of replaying its journal. Every record has an undo, so
 * that a power failure can revert an unsynced suffix.
 */
final class ModelMirror {

    /** Reverts one record. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Undo(
            ModelMirror mirror,
            Position last,
            Position newLast,
            BlockSet stale,
            List<Cut> cuts,
            ArrayDeque<JournalRecord.Write> tail,
            int firstBlock,
            StoredBlock[] cells) {

        void revert() {
            mirror.last = last;
            mirror.stale = stale;
            mirror.cuts = cuts;
            mirror.tail = tail;
            JournalRecord.Write newest = tail.peekLast();
            if (newest != null && newest.position().seq() > last.seq()) {
                tail.removeLast();
            }
            System.arraycopy(cells, 0, mirror.cells, firstBlock, cells.length);
            mirror.touched.set(firstBlock, firstBlock + cells.length);
        }
    }

    private static final StoredBlock[] NO_CELLS = {};

    private final MirrorId id;
    private MirrorLabel label;
    private final boolean skipsZeros;
    private final StoredBlock[] cells;
    private BitSet touched = new BitSet();

    /** Stale blocks that became readable again, perhaps too late for a forced promotion. */
    private final Set<StoredBlock> healed = Collections.newSetFromMap(new IdentityHashMap<>());

    private Standing standing = Standing.NEW;
    private Position last = Position.START;
    private BlockSet stale = new BlockSet();
    private List<Cut> cuts = List.of();
    private ArrayDeque<JournalRecord.Write> tail = new ArrayDeque<>();
    private long durableSeq;
    private long suspectSince;
    private boolean fromImage;

    ModelMirror(MirrorId id, MirrorLabel label, boolean skipsZeros) {
        this.skipsZeros = skipsZeros;
        this.id = id;
        this.label = label;
        cells = new StoredBlock[(int) label.extentBlocks()];
        Arrays.fill(cells, StoredBlock.NEVER);
    }

    MirrorId id() {
        return id;
    }

    /** Only a label with an external source is replaced, so that other seeds keep their runs. */
    void relabel(MirrorLabel next) {
        if (label.lineage().flatMap(Lineage::origin).filter(Origin::isExternal).isPresent()) {
            label = next;
        }
    }

    Standing standing() {
        return standing;
    }

    void standing(Standing next) {
        standing = next;
    }

    /** A copy for an image of its device. */
    ModelMirror image() {
        ModelMirror copy = new ModelMirror(id, label, skipsZeros);
        System.arraycopy(cells, 0, copy.cells, 0, cells.length);
        copy.healed.addAll(healed);
        copy.standing = standing;
        copy.last = last;
        copy.stale = new BlockSet(stale);
        copy.cuts = cuts;
        copy.tail = new ArrayDeque<>(tail);
        copy.durableSeq = last.seq();
        copy.fromImage = true;
        return copy;
    }

    /** Whether it was restored from an image and not resynced since. Only checkers know that. */
    boolean fromImage() {
        return fromImage;
    }

    /** Records that an operator has accepted the data of the image. */
    void acceptImage() {
        fromImage = false;
    }

    /** Marks it as suspect: it may lack changes that were not synced. */
    void suspect(long now) {
        if (!standing.suspect()) {
            suspectSince = now;
        }
        standing =
                new Standing(standing.accepted(), true, standing.maxTermNanos(), standing.roster());
    }

    /** The real time at which it last became suspect. */
    long suspectSince() {
        return suspectSince;
    }

    Position last() {
        return last;
    }

    BlockSet stale() {
        return stale;
    }

    /** The stale blocks that were never corrupt while they were stale. */
    BlockSet readableStale() {
        if (stale.isEmpty()) {
            return stale;
        }
        BlockSet readable = new BlockSet(stale);
        for (int page : stale.pages()) {
            for (int index : BlockSet.indexes(stale.mask(page))) {
                long block = (long) page * Blocks.PER_PAGE + index;
                if (cell(block).rotten() || healed.contains(cell(block))) {
                    readable.remove(new BlockRange(block, 1));
                }
            }
        }
        return readable;
    }

    /** The seq of the newest change that survives a power failure. */
    long durableSeq() {
        return durableSeq;
    }

    void durable(Undo upTo) {
        durableSeq = upTo.newLast.seq();
    }

    int blocks() {
        return cells.length;
    }

    StoredBlock cell(long block) {
        return cells[(int) block];
    }

    void rot(int block, boolean yes) {
        cells[block] = cells[block].rotted(yes);
        if (!yes && stale.intersects(new BlockRange(block, 1))) {
            healed.add(cells[block]);
        }
        touched.set(block);
    }

    void rotVersion(int block, long seq) {
        cells[block] = cells[block].withRotten(seq);
    }

    /** Whether it has the version of a block with this seq, and can read it. */
    boolean canRead(long block, long seq) {
        StoredBlock version = cell(block).asOf(seq);
        return version.seq() == seq && !version.rotten();
    }

    /** Whether it has the version of a block with this seq, but cannot read it. */
    boolean hasDamaged(long block, long seq) {
        StoredBlock version = cell(block).asOf(seq);
        return version.seq() == seq && version.rotten();
    }

    /** The blocks whose current version is damaged. */
    BlockSet rottenBlocks() {
        BlockSet blocks = new BlockSet();
        for (long block : rotten(0, cells.length).bad()) {
            blocks.add(new BlockRange(block, 1));
        }
        return blocks;
    }

    /** Whether any old version that its snapshots need is damaged. */
    boolean hasDamagedVersions() {
        return damaged(0, cells.length, cell -> cell.oldVersions(cuts)).bad().length > 0;
    }

    /** The blocks that may have changed since the last call. */
    BitSet takeTouched() {
        BitSet taken = touched;
        touched = new BitSet();
        return taken;
    }

    StoredMirror stored() {
        return new StoredMirror(
                id, label, standing, last, new BlockSet(stale), cuts, keptFrom() - 1);
    }

    /** Whether the record continues the journal. */
    boolean continues(JournalRecord record) {
        return !(record instanceof JournalRecord.Write write)
                || write.position().seq() == last.seq() + 1;
    }

    /** The number of blocks that this record would newly allocate. */
    int grows(JournalRecord record) {
        return switch (record) {
            case JournalRecord.Write write when write.change() instanceof Change.Data data ->
                    without(data.range());
            case JournalRecord.CopyPage copy -> Math.max(0, grows(copy.image()));
            case JournalRecord.Write _,
                    JournalRecord.ResyncStart _,
                    JournalRecord.Repair _,
                    JournalRecord.CopyZeros _ ->
                    0;
        };
    }

    private int grows(PageImage image) {
        int n = image.data().blocks();
        for (int i = 0; i < image.indexes().length; i++) {
            n -= cell(image.block(i)).hasData() ? 1 : 0;
        }
        return n;
    }

    private int without(BlockRange range) {
        int n = 0;
        for (long b = range.first(); b < range.end(); b++) {
            n += cells[(int) b].hasData() ? 0 : 1;
        }
        return n;
    }

    /** Appends a record that {@link #continues}. */
    Undo apply(JournalRecord record) {
        return switch (record) {
            case JournalRecord.Write write -> write(write);
            case JournalRecord.ResyncStart start -> resync(start);
            case JournalRecord.CopyPage copy -> copy(copy.image());
            case JournalRecord.CopyZeros copy -> copy(copy.run());
            case JournalRecord.Repair repair -> repair(repair);
        };
    }

    private Undo undo(Position newLast, int first, int count) {
        StoredBlock[] old = count == 0 ? NO_CELLS : Arrays.copyOfRange(cells, first, first + count);
        Undo undo = new Undo(this, last, newLast, stale, cuts, tail, first, old);
        last = newLast;
        touched.set(first, first + count);
        return undo;
    }

    private Undo write(JournalRecord.Write write) {
        BlockRange range = write.change().range();
        int first = (int) range.first();
        Undo undo = undo(write.position(), first, range.count());
        for (int i = 0; i < range.count(); i++) {
            cells[first + i] = changed(cells[first + i], write, i);
        }
        if (write.change() instanceof Change.Snapshot(SnapshotId snapshot)) {
            cuts = with(new Cut(snapshot, write.position()));
        }
        if (!stale.isEmpty() && cuts.isEmpty()) {
            stale = new BlockSet(stale);
            stale.remove(range);
        }
        tail.addLast(write);
        while (!tail.isEmpty() && tail.getFirst().position().seq() <= write.floor()) {
            tail.removeFirst(); // as the cleaner may
        }
        return undo;
    }

    private StoredBlock changed(StoredBlock before, JournalRecord.Write write, int index) {
        long seq = write.position().seq();
        return switch (write.change()) {
            case Change.Data data -> kept(before, StoredBlock.data(seq, data.payload(), index));
            case Change.Zero zero -> {
                StoredBlock now = StoredBlock.zero(seq, zero.trim());
                yield skipsZeros
                                && now.isSameZero(before)
                                && !stale.contains(zero.range().first() + index)
                        ? before
                        : kept(before, now);
            }
            case Change.Snapshot _ -> before;
        };
    }

    /** Only {@link VersionDamage} damages old versions, because only its runs have a scrub. */
    private StoredBlock kept(StoredBlock before, StoredBlock now) {
        return cuts.isEmpty() ? now : now.over(before.rotten() ? before.rotted(false) : before);
    }

    /** A retried snapshot replaces its earlier snapshot point. */
    private List<Cut> with(Cut cut) {
        List<Cut> more = new ArrayList<>(cuts);
        more.removeIf(other -> other.snapshot().equals(cut.snapshot()));
        more.add(cut);
        return List.copyOf(more);
    }

    private Undo resync(JournalRecord.ResyncStart start) {
        Undo undo = undo(start.start(), 0, 0);
        fromImage = false;
        stale = new BlockSet(start.stale());
        cuts = start.cutsFor(undo.last(), cuts);
        tail = new ArrayDeque<>();
        return undo;
    }

    private Undo copy(PageImage image) {
        Undo undo = undo(last, image.page() * Blocks.PER_PAGE, Blocks.PER_PAGE);
        int withData = 0;
        for (int i = 0; i < image.indexes().length; i++) {
            long seq = image.seqs()[i];
            StoredBlock version =
                    switch (image.kinds()[i]) {
                        case PageImage.DATA -> StoredBlock.data(seq, image.data(), withData++);
                        case PageImage.ZERO -> StoredBlock.zero(seq, false);
                        case PageImage.LOST -> StoredBlock.lost(seq);
                        default -> StoredBlock.zero(seq, true);
                    };
            int block = (int) image.block(i);
            boolean newer = i > 0 && image.indexes()[i] == image.indexes()[i - 1];
            cells[block] = version.over(newer ? cells[block] : null);
        }
        stale = new BlockSet(stale);
        stale.removePage(image.page(), image.mask());
        return undo;
    }

    private Undo copy(ZeroRun run) {
        BlockRange range = run.range();
        Undo undo = undo(last, (int) range.first(), range.count());
        Arrays.fill(
                cells,
                (int) range.first(),
                (int) range.end(),
                StoredBlock.zero(run.seq(), run.trim()));
        stale = new BlockSet(stale);
        stale.remove(range);
        return undo;
    }

    private Undo repair(JournalRecord.Repair repair) {
        int block = (int) repair.block();
        Undo undo = undo(last, block, 1);
        if (cells[block].seq() == repair.seq()) {
            cells[block] =
                    StoredBlock.data(repair.seq(), repair.payload(), 0).over(cells[block].older());
        }
        return undo;
    }

    /** Discards the old versions of some blocks, for a planted bug. */
    void forgetVersions(BlockRange range) {
        for (long block = range.first(); block < range.end(); block++) {
            cells[(int) block] = cells[(int) block].over(null);
        }
    }

    // ---- queries ----

    StoreAnswer read(BlockRange range) {
        StoreAnswer.Corrupt bad = rotten(range.first(), range.count());
        if (bad.bad().length > 0) {
            return bad;
        }
        byte[] bytes = new byte[(int) range.bytes()];
        int[] checksums = new int[range.count()];
        for (int i = 0; i < range.count(); i++) {
            cells[(int) range.first() + i].copyInto(bytes, checksums, i);
        }
        return new StoreAnswer.Blocks(new Payload(bytes, checksums));
    }

    StoreAnswer verify(int page) {
        StoreAnswer.Corrupt bad =
                damaged(
                        (long) page * Blocks.PER_PAGE,
                        Blocks.PER_PAGE,
                        cell -> cell.rotten() ? List.of(cell) : cell.oldVersions(cuts));
        return bad.bad().length > 0 ? bad : new StoreAnswer.Verified(0);
    }

    private StoreAnswer.Corrupt rotten(long first, int count) {
        return damaged(first, count, cell -> cell.rotten() ? List.of(cell) : List.of());
    }

    /** Lists the blocks of which one of the selected versions is damaged. */
    private StoreAnswer.Corrupt damaged(
            long first, int count, Function<StoredBlock, List<StoredBlock>> selected) {
        long[] bad = new long[count];
        long[] seqs = new long[count];
        int n = 0;
        for (int i = 0; i < count; i++) {
            for (StoredBlock version : selected.apply(cells[(int) first + i])) {
                if (version.rotten()) {
                    bad[n] = first + i;
                    seqs[n++] = version.seq();
                    break;
                }
            }
        }
        return new StoreAnswer.Corrupt(Arrays.copyOf(bad, n), Arrays.copyOf(seqs, n));
    }

    /** The snapshots that it has, in order. */
    List<Cut> cuts() {
        return cuts;
    }

    /** Drops all snapshots except the listed ones and those that are newer than the list. */
    void keep(StoreRequest.KeepSnapshots keep) {
        cuts =
                cuts.stream()
                        .filter(cut ->
                                keep.keep().contains(cut.snapshot())
                                        || !keep.known().has(cut.snapshot().value()))
                        .toList();
    }

    /** Whether it can read these blocks at a snapshot point. */
    private boolean has(Cut cut, BlockRange range) {
        return cuts.contains(cut) && !stale.intersects(range);
    }

    StoreAnswer readAsOf(Cut cut, BlockRange range) {
        if (!has(cut, range)) {
            return new StoreAnswer.Failed(ErrorCode.NOT_FOUND, "mirror " + id + " lacks " + cut);
        }
        StoreAnswer.Corrupt bad =
                damaged(range.first(), range.count(), cell -> List.of(cell.asOf(cut.at().seq())));
        if (bad.bad().length > 0) {
            return bad;
        }
        byte[] bytes = new byte[(int) range.bytes()];
        int[] checksums = new int[range.count()];
        for (int i = 0; i < range.count(); i++) {
            cells[(int) range.first() + i].asOf(cut.at().seq()).copyInto(bytes, checksums, i);
        }
        return new StoreAnswer.Blocks(new Payload(bytes, checksums));
    }

    /** Answers with at most three runs, so that callers must continue a partial answer. */
    StoreAnswer runs(RunQuery query) {
        BlockRange range = query.range();
        Optional<Cut> cut = query.cut();
        if (cut.isPresent() && !has(cut.get(), range)) {
            return new StoreAnswer.Failed(
                    ErrorCode.NOT_FOUND, "mirror " + id + " lacks " + cut.get());
        }
        byte[] kinds = new byte[range.count()];
        for (int i = 0; i < kinds.length; i++) {
            StoredBlock now = cells[(int) range.first() + i];
            if (cut.isEmpty()) {
                kinds[i] = now.kind();
            } else {
                StoredBlock then = now.asOf(cut.get().at().seq());
                kinds[i] =
                        then.seq() > query.after().orElse(-1)
                                ? then.reportedKind()
                                : PageImage.ABSENT;
            }
        }
        return new StoreAnswer.Runs(
                new BlockRuns(BlockRuns.of(kinds).runs().stream().limit(3).toList()));
    }

    List<ZeroRun> zeroRuns() {
        List<ZeroRun> runs = new ArrayList<>();
        for (int at = 0; at < cells.length; at += Blocks.PER_PAGE) {
            StoredBlock first = cells[at];
            if (first.seq() > 0
                    && Arrays.stream(cells, at, at + Blocks.PER_PAGE)
                            .allMatch(cell ->
                                    cell.isSameZero(first)
                                            && cell.seq() == first.seq()
                                            && cell.oldVersions(cuts).isEmpty())) {
                runs.add(
                        new ZeroRun(
                                at / Blocks.PER_PAGE,
                                1,
                                first.seq(),
                                first.kind() == PageImage.HOLE));
            }
        }
        return runs;
    }

    BlockSet changedAfter(long seq) {
        BlockSet changed = new BlockSet();
        for (int block = 0; block < cells.length; block++) {
            if (cells[block].seq() > seq) {
                changed.add(new BlockRange(block, 1));
            }
        }
        return changed;
    }

    StoreAnswer image(int page, long[] mask) {
        List<Integer> indexes = new ArrayList<>();
        List<StoredBlock> versions = new ArrayList<>();
        for (int index : BlockSet.indexes(mask)) {
            StoredBlock cell = cells[page * Blocks.PER_PAGE + index];
            if (cell.rotten()) {
                return rotten((long) page * Blocks.PER_PAGE, Blocks.PER_PAGE);
            }
            for (StoredBlock version : cell.versions(cuts)) {
                indexes.add(index);
                versions.add(version.rotten() ? StoredBlock.lost(version.seq()) : version);
            }
        }
        List<StoredBlock> withData = versions.stream().filter(StoredBlock::hasData).toList();
        byte[] kinds = new byte[versions.size()];
        for (int i = 0; i < kinds.length; i++) {
            kinds[i] = versions.get(i).kind();
        }
        byte[] bytes = new byte[withData.size() << Blocks.SHIFT];
        int[] checksums = new int[withData.size()];
        for (int i = 0; i < checksums.length; i++) {
            withData.get(i).copyInto(bytes, checksums, i);
        }
        return new StoreAnswer.Image(
                new PageImage(
                        page,
                        indexes.stream().mapToInt(Integer::intValue).toArray(),
                        versions.stream().mapToLong(StoredBlock::seq).toArray(),
                        kinds,
                        new Payload(bytes, checksums)));
    }

    /** Seq of the oldest change that is kept as it was appended. */
    long keptFrom() {
        return tail.isEmpty() ? last.seq() + 1 : tail.getFirst().position().seq();
    }

    /** Returns at most three records, so that long tails take several requests. */
    StoreAnswer tail(long from, long to) {
        if (from < keptFrom()) {
            return new StoreAnswer.Failed(
                    ErrorCode.INVALID, "mirror " + id + " keeps changes from " + keptFrom());
        }
        List<JournalRecord.Write> records = new ArrayList<>();
        for (JournalRecord.Write write : tail) {
            long seq = write.position().seq();
            if (seq >= from && seq <= to && records.size() < 3) {
                if (rotten(write)) {
                    return new StoreAnswer.Failed(
                            ErrorCode.CORRUPT, "change " + seq + " of " + id + " is damaged");
                }
                records.add(write);
            }
        }
        return new StoreAnswer.Tail(records);
    }

    private boolean rotten(JournalRecord.Write write) {
        BlockRange range = write.change().range();
        for (long block = range.first(); block < range.end(); block++) {
            StoredBlock cell = cell(block);
            if (cell.rotten() && cell.seq() == write.position().seq()) {
                return true;
            }
        }
        return false;
    }
}
