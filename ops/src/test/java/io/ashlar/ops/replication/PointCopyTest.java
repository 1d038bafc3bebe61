package io.ashlar.ops.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ExtentReservation;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.PointTransfer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Counts the requests of transfers of a 16 TiB volume. */
final class PointCopyTest implements ReplicaVolumes, ReplicaVolumes.Writer {
    private static final long SIZE = 16L << 40;
    private static final long MIB = 1 << 20;
    private static final VolumeRow VOLUME =
            new VolumeRow(
                    new VolumeId(1),
                    "v",
                    SIZE,
                    SIZE / 1024,
                    LongStream.rangeClosed(1, 1024).mapToObj(ExtentId::new).toList(),
                    new VolumePolicy(1, 1),
                    new Lease(0, Optional.empty()),
                    0,
                    Optional.empty(),
                    false,
                    Publications.NONE,
                    false,
                    false,
                    VolumeRow.DEFAULT_BLOCK_BYTES,
                    Map.of(),
                    List.of());

    private final List<String> requests = new ArrayList<>();

    /** Returns a point whose lists each cover {@code listed} bytes. */
    private PointSide side(String name, long listed, ChangedRange... changed) {
        PointReader reader =
                new PointReader() {
                    @Override
                    public ChangeList changes(Optional<String> since, long from) {
                        requests.add("list " + name);
                        ChangeList part =
                                new ChangeList(
                                        List.of(),
                                        from + listed < SIZE ? from + listed : ChangeList.END);
                        return part.union(
                                new ChangeList(List.of(changed), ChangeList.END).from(from));
                    }

                    @Override
                    public byte[] read(List<ChangedRange> ranges) {
                        requests.add("read");
                        byte[] data =
                                new byte
                                        [(int)
                                                ranges.stream()
                                                        .mapToLong(ChangedRange::length)
                                                        .sum()];
                        Arrays.fill(data, (byte) 1);
                        return data;
                    }
                };
        return new PointSide(
                _ -> reader,
                new PointMarks(1, 1, List.of("mark"), List.of(SIZE)),
                Optional.empty());
    }

    private PointCopy copy(PointSide source, Optional<PointSide> local) {
        return new PointCopy(source, local, List.of(ChangeList.NONE), List.of(VOLUME), this);
    }

    private List<Integer> count(String... kinds) {
        return Stream.of(kinds).map(kind -> Collections.frequency(requests, kind)).toList();
    }

    @Test
    void attachesOnceForAllStepsAndResumesWithoutRepeatingData() {
        ChangedRange data = new ChangedRange(SIZE / 2, 10 * MIB, true);
        PointCopy.Progress progress;
        try (PointCopy first = copy(side("source", SIZE, data), Optional.empty())) {
            progress = first.advance(first.plan(Optional.empty()).orElseThrow(), 1, 8);
        }
        PointCopy resumed = copy(side("source", SIZE, data), Optional.empty());
        while (progress.cursor().volume() == 0) {
            progress = resumed.advance(progress, 1, 8);
        }

        assertEquals(10 * MIB, progress.cursor().doneBytes());
        assertEquals(List.of(10, 10, 5), count("read", "write", "flush"));
        assertEquals(List.of(2, 2, 2), count("list source", "attach", "detach"));
    }

    @Test
    void emptyListsOfOneSideCostNoStepAndNoListOfTheOther() {
        PointCopy copy =
                copy(
                        side("source", SIZE, new ChangedRange(SIZE - MIB, MIB, true)),
                        Optional.of(side("local", SIZE / 256)));

        PointCopy.Progress progress = copy.advance(copy.plan(Optional.empty()).orElseThrow(), 1, 8);

        assertEquals(new PointTransfer.Cursor(1, 0, MIB, MIB), progress.cursor());
        assertEquals(List.of(1, 256), count("list source", "list local"));
    }

    @Test
    void theSpaceForUndoingATrimIsListedOnlyWhereItIs() {
        PointCopy copy =
                copy(
                        side("source", SIZE, new ChangedRange(SIZE / 2, 1024 * MIB, false)),
                        Optional.empty());
        PointSide newest = side("newest", SIZE / 256, new ChangedRange(SIZE / 2, MIB, true));

        assertEquals(
                List.of(new ExtentReservation(new ExtentId(513), MIB, MIB)),
                copy.plan(Optional.of(newest)).orElseThrow().reserved());
        assertEquals(List.of(1), count("list newest"));
    }

    @Override
    public PointReader reader(VolumeId volume, SnapshotId snapshot) {
        throw new AssertionError("a copy reads through its sides");
    }

    @Override
    public ReplicaVolumes.Writer writer(VolumeId volume, long publication) {
        requests.add("attach");
        return this;
    }

    /** A step has time for two pieces. */
    @Override
    public int runSome(List<PieceCopy> copies) {
        copies.stream().limit(2).forEach(PieceCopy::run);
        return Math.min(2, copies.size());
    }

    @Override
    public void write(long offset, byte[] data, int from, int count) {
        requests.add("write");
    }

    @Override
    public void zero(long offset, long length) {
        requests.add("zero");
    }

    @Override
    public void flush() {
        requests.add("flush");
    }

    @Override
    public void close() {
        requests.add("detach");
    }
}
