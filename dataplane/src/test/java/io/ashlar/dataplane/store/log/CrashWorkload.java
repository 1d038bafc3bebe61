package io.ashlar.dataplane.store.log;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.ZeroRun;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.ZeroRule;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.log.format.Superblock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs a generated workload on a small device. For each reply it records the number of disk
 * operations so far, which determines the guarantees at every crash point.
 */
final class CrashWorkload {

    static final long BLOCKS = 600;
    static final int SEGMENT = 64 << 10;
    private static final int HOT = 40;

    // Long ranges lie in these pages, on both sides of the end of an index part.
    private static final int FIRST_PAGE = 100;
    private static final int END_PAGE = 164;

    private static final LogOptions LOCATED =
            new LogOptions(8 << 10, 48 << 10, 96 << 10, 0, 2, 1, true);

    /** The step at which a device with locations begins to convert. */
    private static final int CONVERSION_STEP = 60;

    final ForgetfulDisk disk;
    final Map<MirrorId, MirrorHistory> histories = new TreeMap<>();
    final List<int[]> mayBeClean = new ArrayList<>();

    private final Random random;
    private final DeviceFiles files;
    private final DeviceEnvironment environment;
    private final LogOptions options;
    private final boolean longRanges;
    private final boolean located;
    private final List<Pending> pending = new ArrayList<>();
    private BenchDevice device;
    private long snapshots;

    /** With long ranges, new mirrors get the rules for zeroing in turn. */
    private int nextRule;

    private boolean compressing;

    /** The most that compression has saved at any time. */
    long savedBytes;

    /** The writes after which a reference to old versions awaited a checkpoint. */
    int references;

    /** An outstanding reply, and the action that records its guarantee. */
    private record Pending(List<StoreAnswer> answer, Runnable then) {}

    CrashWorkload(long seed, FaultyFiles.Fault fault, DeviceEnvironment environment, int unit)
            throws IOException {
        this(seed, fault, environment, unit, false, false);
    }

    /** Returns a workload that also trims, zeroes and copies many pages at once. */
    static CrashWorkload withLongRanges(long seed) throws IOException {
        return new CrashWorkload(
                seed,
                FaultyFiles.Fault.NONE,
                CrashCheck.environment("boot-1", seed),
                512,
                true,
                false);
    }

    /** Returns a workload on a device that keeps only the locations of most pages, and converts. */
    static CrashWorkload withLocations(long seed, FaultyFiles.Fault fault) throws IOException {
        return new CrashWorkload(
                seed, fault, Samples.withLocations("boot-1", seed, 4), 512, false, true);
    }

    private CrashWorkload(
            long seed,
            FaultyFiles.Fault fault,
            DeviceEnvironment environment,
            int unit,
            boolean longRanges,
            boolean located)
            throws IOException {
        this.longRanges = longRanges;
        this.located = located;
        this.nextRule = Math.floorMod(seed, 3);
        int segment = longRanges ? 6 * SEGMENT : SEGMENT;
        this.random = new Random(seed);
        ForgetfulDisk fresh = new ForgetfulDisk();
        DeviceFormat.format(
                fresh,
                new Superblock(
                        Samples.DEVICE,
                        Samples.CLUSTER,
                        (located ? 20L : 12L) * segment,
                        segment,
                        unit));
        this.disk = fresh.settled();
        this.files = new FaultyFiles(disk, fault);
        this.environment = environment;
        this.options = located ? LOCATED : seed % 2 == 0 ? BenchDevice.AHEAD : BenchDevice.OPTIONS;
        this.device = new BenchDevice(files, environment, options);
        create(Samples.M1);
        create(Samples.M2);
    }

    BenchDevice device() {
        return device;
    }

    /** Makes the workload write data that the device compresses. */
    void compress() {
        compressing = true;
    }

    /** Runs the workload, and records replies as they arrive. */
    void run(int steps) throws IOException {
        for (int i = 0; i < steps; i++) {
            step(random.nextBoolean() ? Samples.M1 : Samples.M2);
            if (compressing) {
                device.compressing().tick();
                savedBytes = Math.max(savedBytes, device.device().segments.savedBytes());
            }
            if (located && i >= CONVERSION_STEP) {
                device.tick();
            }
            if (random.nextInt(3) == 0) {
                device.flush();
            }
            if (random.nextInt(6) == 0) {
                device.sync();
            }
            takeAnswers();
        }
        for (int i = 0; i < 20; i++) {
            device.flush();
            device.sync();
        }
        takeAnswers();
    }

    /** Rewrites scattered blocks that a snapshot shares, while some of them are overwritten. */
    void defragment() throws IOException {
        MirrorId id = Samples.M1;
        ModelMirror model = history(id).current();
        for (int block = HOT - 1; block >= 0; block--) {
            append(id, next(model, Samples.data(block, Samples.payload(block, 1))));
        }
        snapshot(id, model);
        run(0);
        var _ = device.read(id, Samples.range(0, Blocks.PER_PAGE));
        device.tick();
        while (device.busy()) {
            write(id, model);
            device.flush();
        }
        run(0);
    }

    /**
     * Overwrites what snapshots share, a block at a time, until the journal has been merged often.
     */
    void useJournal() throws IOException {
        MirrorId id = Samples.M1;
        ModelMirror model = history(id).current();
        for (int page = 0; page < 3; page++) {
            BlockRange range = Samples.range((long) page * Blocks.PER_PAGE, 2 * HOT);
            append(id, next(model, new Change.Zero(range, false)));
            append(id, next(model, Samples.data(range.first(), Samples.payload(page, 4))));
        }
        run(0);
        device.finalized().pass(2);
        for (int i = 0; i < 3 * HOT; i++) {
            if (i % 50 == 0) {
                snapshot(id, model);
            }
            long block = (long) (i % 3) * Blocks.PER_PAGE + i / 3;
            append(id, next(model, Samples.data(block, Samples.payload(i, 1))));
            references += device.hasNewReference() ? 1 : 0;
            device.flush();
            if (i % 4 == 0) {
                device.sync();
            }
            takeAnswers();
        }
    }

    /** Converts the maps of an earlier release, and then changes the run under a snapshot. */
    void coalesceOldMaps() throws IOException {
        MirrorId id = Samples.M1;
        ModelMirror model = history(id).current();
        BlockRange range = Samples.range(FIRST_PAGE * Blocks.PER_PAGE, 16 * Blocks.PER_PAGE);
        for (ZeroRule rule : List.of(ZeroRule.SKIP_NONE, ZeroRule.SKIP_ZEROED)) {
            model.zeroBy(rule);
            device.done(
                    id,
                    new StoreRequest.Create(Samples.label(101, END_PAGE * Blocks.PER_PAGE, rule)));
            snapshot(id, model);
            append(id, next(model, new Change.Zero(range, rule == ZeroRule.SKIP_NONE)));
            run(0);
            device.pass(1);
        }
        append(id, next(model, Samples.data(range.first(), Samples.payload(1, 1))));
        run(0);
    }

    private void step(MirrorId id) throws IOException {
        int choice = random.nextInt(100);
        MirrorHistory history = history(id);
        if (longRanges && choice >= 20 && choice < 70) {
            changeRange(id, history.current());
        } else if (choice < 4) {
            snapshot(id, history.current());
        } else if (choice < 7) {
            keep(id, history);
        } else if (choice < 60) {
            write(id, history.current());
        } else if (choice < 72) {
            int first = random.nextInt(HOT);
            Change.Zero zero =
                    new Change.Zero(
                            Samples.range(first, 1 + random.nextInt(6)), random.nextBoolean());
            append(id, next(history.current(), zero));
        } else if (choice < 76) {
            copy(id, history.current());
        } else if (choice < 80) {
            repair(id, history.current());
        } else if (choice < 84) {
            persist(id, history);
        } else if (choice < 98) {
            MirrorHistory.Incarnation current = history.incarnation();
            int index = current.submitted();
            await(device.ask(id, new StoreRequest.Sync()), () -> current.durable(now(), index));
        } else if (choice < 99) {
            history.drop(now());
            await(device.ask(id, new StoreRequest.Drop()), history.acknowledge(this::now));
            create(id);
        } else {
            reopen();
        }
    }

    private void changeRange(MirrorId id, ModelMirror model) {
        int page = random.nextInt(FIRST_PAGE, END_PAGE);
        long first = (long) page * Blocks.PER_PAGE + random.nextInt(4) / 3;
        long end = (long) Math.min(END_PAGE, page + random.nextInt(1, 64)) * Blocks.PER_PAGE;
        BlockRange range = Samples.range(first, (int) (end - first) - random.nextInt(4) / 3);
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> device.tick();
            case 3 -> append(id, next(model, Samples.data(first, Samples.payload(first, 1))));
            case 4 -> {
                BlockSet stale = new BlockSet();
                stale.add(random.nextBoolean() ? range : Samples.range(first, 1));
                Position start = new Position(model.last().epoch() + 1, model.last().seq() + 3);
                append(id, new JournalRecord.ResyncStart(start, stale, model.cuts()));
                append(
                        id,
                        new JournalRecord.CopyPage(
                                image(page, 0, start.seq(), !model.cuts().isEmpty())));
                int pages = range.count() / Blocks.PER_PAGE / 2;
                if (pages > 0) {
                    append(
                            id,
                            new JournalRecord.CopyZeros(
                                    new ZeroRun(page + 1, pages, start.seq(), pages % 2 == 0)));
                }
            }
            default -> append(id, next(model, new Change.Zero(range, random.nextInt(3) > 0)));
        }
    }

    private MirrorHistory history(MirrorId id) {
        return histories.computeIfAbsent(id, i -> new MirrorHistory());
    }

    private int now() {
        return disk.operations();
    }

    private void await(List<StoreAnswer> answer, Runnable then) {
        pending.add(new Pending(answer, then));
    }

    private void takeAnswers() {
        pending.removeIf(p -> {
            p.answer.stream()
                    .filter(StoreAnswer.Done.class::isInstance)
                    .findFirst()
                    .ifPresent(done -> p.then.run());
            return !p.answer.isEmpty();
        });
    }

    private void create(MirrorId id) {
        MirrorHistory history = history(id);
        int incarnation = history.create(now());
        ZeroRule rule = longRanges ? ZeroRule.ofNumber(nextRule++ % 3) : ZeroRule.SKIP_NONE;
        history.current().zeroBy(rule);
        long blocks = longRanges ? END_PAGE * Blocks.PER_PAGE : BLOCKS;
        await(
                device.ask(
                        id,
                        new StoreRequest.Create(Samples.label(100 + incarnation, blocks, rule))),
                history.acknowledge(this::now));
    }

    private JournalRecord.Write next(ModelMirror model, Change change) {
        long seq = model.last().seq() + 1;
        long floor = Math.max(0, seq - 1 - random.nextInt(4));
        return new JournalRecord.Write(
                new Position(Math.max(1, model.last().epoch()), seq), change, floor);
    }

    private void write(MirrorId id, ModelMirror model) {
        int count = 1 + random.nextInt(3);
        long first = random.nextInt(20) == 0 ? 250 + random.nextInt(300) : random.nextInt(HOT);
        if (located) {
            first = (long) random.nextInt(3) * Blocks.PER_PAGE + random.nextInt(HOT / 3);
        }
        append(
                id,
                next(
                        model,
                        new Change.Data(
                                Samples.range(first, count),
                                compressing
                                        ? Samples.compressible(random.nextLong(), count)
                                        : Samples.payload(random.nextLong(), count))));
    }

    /** Takes a new snapshot, or retries one that may exist. */
    private void snapshot(MirrorId id, ModelMirror model) {
        SnapshotId snapshot = new SnapshotId(random.nextInt(5) == 0 ? 1 : ++snapshots);
        append(id, next(model, new Change.Snapshot(snapshot)));
    }

    private void keep(MirrorId id, MirrorHistory history) {
        Set<SnapshotId> some =
                history.current().cuts().stream()
                        .map(Cut::snapshot)
                        .filter(snapshot -> random.nextInt(3) == 0)
                        .collect(Collectors.toSet());
        StoreRequest.KeepSnapshots keep =
                new StoreRequest.KeepSnapshots(some, KnownIds.below(snapshots));
        append(id, keep, () -> history.incarnation().submit(keep));
    }

    private void copy(MirrorId id, ModelMirror model) {
        BlockSet stale = new BlockSet();
        stale.add(Samples.range(random.nextInt(HOT), 8));
        Position start = new Position(model.last().epoch() + 1, model.last().seq() + 3);
        append(id, new JournalRecord.ResyncStart(start, stale, cuts(model, start)));
        int from = random.nextInt(HOT);
        append(
                id,
                new JournalRecord.CopyPage(image(0, from, start.seq(), !model.cuts().isEmpty())));
    }

    /**
     * Returns the mirror's snapshot points, a subset, or those plus one taken while it was offline.
     */
    private List<Cut> cuts(ModelMirror model, Position start) {
        List<Cut> cuts = new ArrayList<>(model.cuts());
        switch (random.nextInt(4)) {
            case 0 -> cuts.clear();
            case 1 -> cuts.removeIf(cut -> random.nextBoolean());
            case 2 ->
                    cuts.add(
                            new Cut(
                                    new SnapshotId(++snapshots),
                                    new Position(start.epoch(), start.seq() - 1)));
            default -> {} // unchanged
        }
        return cuts;
    }

    private PageImage image(int page, int from, long seq, boolean versions) {
        return versions
                ? new PageImage(
                        page,
                        new int[] {from, from, from, from + 1, from + 2, from + 2},
                        new long[] {1, seq / 2 + 1, seq, 0, 2, seq},
                        new byte[] {
                            PageImage.DATA,
                            PageImage.HOLE,
                            PageImage.DATA,
                            PageImage.HOLE,
                            PageImage.DATA,
                            PageImage.ZERO
                        },
                        Samples.payload(random.nextLong(), 3))
                : new PageImage(
                        page,
                        new int[] {from, from + 1, from + 2},
                        new long[] {1, 0, seq},
                        new byte[] {PageImage.DATA, PageImage.HOLE, PageImage.ZERO},
                        Samples.payload(random.nextLong(), 1));
    }

    private void repair(MirrorId id, ModelMirror model) {
        long block = random.nextInt(HOT);
        long seq = Math.max(0, model.cell(block).seq() - random.nextInt(2));
        append(id, new JournalRecord.Repair(block, seq, Samples.payload(random.nextLong(), 1)));
    }

    /** A refused append is not part of the history, so each append is answered before the next. */
    private void append(MirrorId id, JournalRecord record) {
        append(id, new StoreRequest.Append(record), () -> history(id).incarnation().submit(record));
    }

    private void append(MirrorId id, StoreRequest request, Runnable submitted) {
        MirrorHistory.Incarnation incarnation = history(id).incarnation();
        List<StoreAnswer> answer = device.ask(id, request);
        for (int i = 0; answer.isEmpty() && device.parked() && i < 1000; i++) {
            device.flush();
            device.sync();
        }
        if (!answer.isEmpty() && answer.getFirst() instanceof StoreAnswer.Failed) {
            return;
        }
        submitted.run();
        int index = incarnation.submitted();
        await(answer, () -> incarnation.written(now(), index));
    }

    private void persist(MirrorId id, MirrorHistory history) {
        MirrorHistory.Incarnation incarnation = history.incarnation();
        long accepted = incarnation.accept();
        await(
                device.ask(
                        id,
                        new StoreRequest.Persist(
                                new Standing(accepted, false, accepted, Roster.NONE))),
                () -> incarnation.accepted(now(), accepted));
    }

    private void reopen() throws IOException {
        int from = now();
        device.close();
        takeAnswers();
        device = new BenchDevice(files, environment, options);
        mayBeClean.add(new int[] {from, now()});
    }
}
