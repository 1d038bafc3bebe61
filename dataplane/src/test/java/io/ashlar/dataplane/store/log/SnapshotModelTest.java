package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Checksum;
import io.ashlar.common.id.KnownIds;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.Cut;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.log.state.BlockKinds;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.state.SpaceCensus;
import io.ashlar.metadata.model.MirrorSpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies random changes and snapshots to an extent with two mirrors, and compares each snapshot
 * with a full copy taken at the same time. One mirror occasionally leaves, diverges, and is
 * resynced under load. The device is small, so the cleaner also moves old versions.
 */
class SnapshotModelTest {

    private static final int SEGMENT = 256 << 10;
    private static final long SEGMENTS = 40;
    private static final int BLOCKS = 300;
    private static final int HOT = 48;
    private static final int STEPS = 1_500;
    private static final int MOST_SNAPSHOTS = 6;

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final TreeMap<Long, int[]> snapshots = new TreeMap<>();
    private final Map<Long, Cut> cuts = new TreeMap<>();
    private int[] now = new int[BLOCKS];

    /** The seq of each block's last change, now and in every snapshot ever taken. */
    private final long[] changed = new long[BLOCKS];

    private final TreeMap<Long, long[]> changedAt = new TreeMap<>();
    private Random random = new Random(0);
    private BenchDevice device;
    private long epoch = 1;
    private long seq;
    private long nextSnapshot = 1;

    /** The seq at which the second mirror left, or -1 while it is in sync. */
    private long left = -1;

    private final BlockSet stale = new BlockSet();
    private int returned;
    private boolean withLocations;
    private int references;

    @BeforeEach
    void format() throws IOException {
        Samples.format(disk, SEGMENTS * SEGMENT, SEGMENT);
        open();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void everySnapshotStaysWhatItWasOnBothMirrors(long seed) throws IOException {
        random = new Random(seed);
        Arrays.fill(now, Checksum.ZERO_BLOCK);
        device.create(M1, 1, BLOCKS);
        device.create(M2, 1, BLOCKS);
        for (int i = 0; i < STEPS; i++) {
            step();
            if (withLocations && i % 8 == 0) {
                device.pass(1);
            }
            references += device.hasNewReference() ? 1 : 0;
            disk.forget();
        }
        comeBack();
        check(M1);
        check(M2);
        assertTrue(returned > 3, returned + " returns");
        assertTrue(device.device().segments.nextGeneration() > 2 * SEGMENTS, "nothing was cleaned");
        giveUpAll();
        device.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 6, 7, 8})
    void theSameHoldsWithOnlyTheLocationsInMemory(long seed) throws IOException {
        withLocations = true;
        device.close();
        open();
        everySnapshotStaysWhatItWasOnBothMirrors(seed);
        assertTrue(references > 20, references + " references");
    }

    private void open() throws IOException {
        if (withLocations) {
            DeviceEnvironment environment = Samples.withLocations("boot-1", random.nextLong(), 4);
            device = new BenchDevice(disk, environment, LocatedDevice.OPTIONS).finalized();
            return;
        }
        device =
                new BenchDevice(
                        disk,
                        Samples.environment("boot-1", random::nextLong),
                        random.nextBoolean() ? BenchDevice.OPTIONS : BenchDevice.AHEAD);
    }

    private void step() throws IOException {
        int choice = random.nextInt(1000);
        if (choice < 700) {
            write();
        } else if (choice < 850) {
            zero();
        } else if (choice < 880) {
            snapshot();
        } else if (choice < 900 || snapshots.size() > MOST_SNAPSHOTS) {
            keepSome();
        } else if (choice < 910) {
            leave();
        } else if (choice < 930) {
            copySome();
        } else if (choice < 935) {
            comeBack();
        } else if (choice < 940) {
            device.close();
            open();
        } else if (choice < 945) {
            check(random.nextBoolean() ? M1 : M2);
        } else {
            device.flush();
            device.sync();
        }
    }

    private BlockRange someBlocks() {
        int first = random.nextInt(10) == 0 ? random.nextInt(BLOCKS - 4) : random.nextInt(HOT);
        return Samples.range(first, 1 + random.nextInt(4));
    }

    private void write() {
        BlockRange range = someBlocks();
        Change.Data data =
                new Change.Data(range, Samples.payload(random.nextLong(), range.count()));
        change(data);
        System.arraycopy(data.payload().checksums(), 0, now, (int) range.first(), range.count());
        Arrays.fill(changed, (int) range.first(), (int) range.end(), seq);
    }

    private void zero() {
        BlockRange range = someBlocks();
        change(new Change.Zero(range, random.nextBoolean()));
        Arrays.fill(now, (int) range.first(), (int) range.end(), Checksum.ZERO_BLOCK);
        Arrays.fill(changed, (int) range.first(), (int) range.end(), seq);
    }

    private void snapshot() {
        SnapshotId id = new SnapshotId(nextSnapshot++);
        change(new Change.Snapshot(id));
        snapshots.put(id.value(), now.clone());
        cuts.put(id.value(), new Cut(id, new Position(epoch, seq)));
        changedAt.put(seq, changed.clone());
    }

    /** Applies a change to every mirror that is in sync or resyncing. */
    private void change(Change change) {
        seq++;
        device.done(M1, Samples.write(epoch, seq, change, seq - 1));
        if (left < 0) {
            device.done(M2, Samples.write(epoch, seq, change, seq - 1));
        }
    }

    private void keepSome() {
        snapshots.keySet().removeIf(id -> random.nextBoolean());
        cuts.keySet().retainAll(snapshots.keySet());
        Set<SnapshotId> kept =
                snapshots.keySet().stream().map(SnapshotId::new).collect(Collectors.toSet());
        device.done(M1, new StoreRequest.KeepSnapshots(kept, KnownIds.below(nextSnapshot)));
        if (random.nextBoolean()) {
            device.done(M2, new StoreRequest.KeepSnapshots(kept, KnownIds.below(nextSnapshot)));
        }
    }

    /** Takes the second mirror offline, with uncommitted changes and perhaps a snapshot. */
    private void leave() {
        if (left >= 0 || !stale.isEmpty()) {
            return;
        }
        left = seq;
        long own = seq;
        for (int i = random.nextInt(6); i > 0; i--) {
            BlockRange range = someBlocks();
            Change change =
                    random.nextInt(4) == 0
                            ? new Change.Snapshot(new SnapshotId(nextSnapshot++))
                            : new Change.Data(
                                    range, Samples.payload(random.nextLong(), range.count()));
            device.done(M2, Samples.write(epoch, ++own, change, left));
        }
        epoch++;
    }

    /** Starts or continues a resync. */
    private void copySome() {
        if (left >= 0) {
            stale.addAll(changed(M1));
            stale.addAll(changed(M2));
            device.append(
                    M2,
                    new JournalRecord.ResyncStart(
                            new Position(epoch, seq),
                            new BlockSet(stale),
                            List.copyOf(cuts.values())));
            left = -1;
            returned++;
        } else if (!stale.isEmpty()) {
            int page = stale.pages().getFirst();
            long[] some = BlockSet.firstOf(stale.mask(page), 1 + random.nextInt(6));
            PageImage image = device.image(M1, page, some);
            device.append(M2, new JournalRecord.CopyPage(image));
            stale.removePage(page, image.mask());
        }
    }

    private BlockSet changed(MirrorId mirror) {
        StoreAnswer answer = device.settle(mirror, new StoreRequest.ListChanged(left));
        return assertInstanceOf(StoreAnswer.Changed.class, answer).blocks();
    }

    private void comeBack() {
        while (left >= 0 || !stale.isEmpty()) {
            copySome();
        }
    }

    private void check(MirrorId mirror) {
        if (mirror.equals(M2) && (left >= 0 || !stale.isEmpty())) {
            return;
        }
        BlockRange all = Samples.range(0, BLOCKS);
        assertArrayEquals(now, device.read(mirror, all).checksums());
        List<Cut> known = new ArrayList<>(cuts.values());
        for (Cut cut : known) {
            String what = "snapshot " + cut + " on mirror " + mirror + " at change " + seq;
            assertArrayEquals(
                    snapshots.get(cut.snapshot().value()),
                    device.readAsOf(mirror, cut, all).checksums(),
                    what);
            checkChanges(mirror, cut);
        }
        checkSpace(mirror);
        if (left < 0 && stale.isEmpty()) {
            assertEquals(0, UnneededVersions.on(device));
        }
    }

    /** Checks the counted data of each snapshot, and of all of them with the current content. */
    private void checkSpace(MirrorId mirror) {
        MirrorSpace space = MirrorSpace.unknown(mirror);
        while (!space.counted()) {
            space =
                    SpaceCensus.step(device.device()).stream()
                            .filter(each -> each.mirror().equals(mirror))
                            .findFirst()
                            .orElse(MirrorSpace.empty(mirror));
        }
        BitSet positions = new BitSet();
        List<int[]> contents = new ArrayList<>();
        for (Map.Entry<Long, int[]> snapshot : snapshots.entrySet()) {
            int position = space.snapshots().indexOf(new SnapshotId(snapshot.getKey()));
            BitSet one = new BitSet();
            one.set(position);
            assertEquals(dataBytes(List.of(snapshot.getValue())), bytes(space, one));
            positions.set(position);
            contents.add(snapshot.getValue());
        }
        positions.set(space.snapshots().size());
        contents.add(now);
        assertEquals(dataBytes(contents), bytes(space, positions));
    }

    private static long bytes(MirrorSpace space, BitSet positions) {
        return space.spans().stream()
                .filter(span -> !positions.get(span.first(), span.last() + 1).isEmpty())
                .mapToLong(MirrorSpace.Span::bytes)
                .sum();
    }

    private static long dataBytes(List<int[]> contents) {
        return Blocks.SIZE
                * IntStream.range(0, BLOCKS)
                        .mapToLong(block ->
                                contents.stream()
                                        .mapToInt(checksums -> checksums[block])
                                        .filter(checksum -> checksum != Checksum.ZERO_BLOCK)
                                        .distinct()
                                        .count())
                        .sum();
    }

    /** Checks the changed blocks since an earlier snapshot, which has usually been deleted. */
    private void checkChanges(MirrorId mirror, Cut cut) {
        long[] last = changedAt.getOrDefault(cut.at().seq(), changed);
        int first = random.nextInt(BLOCKS / 2);
        BlockRange range = Samples.range(first, 1 + random.nextInt(BLOCKS - first));
        MirrorState state = Objects.requireNonNull(device.device().mirrors.get(mirror));
        assertArrayEquals(
                BlockKinds.of(state.map, range),
                runs(mirror, range, Optional.empty(), OptionalLong.empty()));
        assertArrayEquals(
                BlockKinds.of(state.versions, cut, range).orElseThrow(),
                runs(mirror, range, Optional.of(cut), OptionalLong.empty()));
        for (long since : changedAt.keySet()) {
            byte[] expected = BlockKinds.of(state.versions, cut, range).orElseThrow();
            for (int i = 0; i < expected.length; i++) {
                expected[i] = last[first + i] > since ? expected[i] : PageImage.ABSENT;
            }
            assertArrayEquals(
                    expected,
                    runs(mirror, range, Optional.of(cut), OptionalLong.of(since)),
                    () -> "from change " + since + " to " + cut + " on mirror " + mirror);
        }
    }

    private byte[] runs(MirrorId mirror, BlockRange range, Optional<Cut> cut, OptionalLong after) {
        return device.kinds(mirror, new RunQuery(range, cut, after));
    }

    /** Deletes all snapshots, and checks that all their space is freed. */
    private void giveUpAll() {
        for (MirrorId mirror : List.of(M1, M2)) {
            device.done(
                    mirror, new StoreRequest.KeepSnapshots(Set.of(), KnownIds.below(nextSnapshot)));
        }
        for (int i = 0; i < 100; i++) {
            device.flush();
            device.sync();
        }
        long blocks = 0;
        for (MirrorId mirror : List.of(M1, M2)) {
            MirrorState left = Objects.requireNonNull(device.device().mirrors.get(mirror));
            assertEquals(1, left.versions.maps().size());
            for (byte kind : device.kinds(mirror, RunQuery.current(Samples.range(0, BLOCKS)))) {
                blocks += kind == PageImage.DATA ? 1 : 0;
            }
        }
        assertEquals(blocks << 12, device.device().segments.liveBytes());
    }
}
