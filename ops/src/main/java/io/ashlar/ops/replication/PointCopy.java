package io.ashlar.ops.replication;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.replication.ExtentReservation;
import io.ashlar.metadata.model.replication.PointTransfer;
import io.ashlar.ops.backup.store.SnapshotCopy;
import io.ashlar.ops.backup.store.StoredBytes;
import io.ashlar.ops.backup.store.StoredEstimate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Copies a point to a replica's volumes. It copies the union of what the source and the replica
 * have changed since their common point. One thread uses it, for one transfer.
 */
final class PointCopy implements AutoCloseable {

    /**
     * Above this many bytes of zeros, the space for undoing changes is counted exactly, because a
     * large trim may cover little data.
     */
    private static final long ESTIMATED_UNDO_BYTES = 64 << 20;

    static final long MAX_ZERO_BYTES = 1 << 30;

    /** The most ranges that are kept from counting for copying. Others are listed again. */
    private static final int MAX_CACHED_RANGES = 32_768;

    /** How far a transfer is, and the space that it still needs. */
    record Progress(PointTransfer.Cursor cursor, List<ExtentReservation> reserved) {}

    private record Place(int volume, long offset) {}

    private record Target(VolumeId volume, long publication, ReplicaVolumes.Writer writer) {}

    private final PointSide source;
    private final Optional<PointSide> local;
    private final List<ChangeList> lost;
    private final List<VolumeRow> volumes;
    private final ReplicaVolumes data;
    private final Map<Place, ChangeList> cached = new HashMap<>();

    /** It stays attached between steps, because attaching may take over every extent. */
    private Optional<Target> target = Optional.empty();

    /** The read that has ended the copy. The pieces before it still count. */
    private volatile Optional<StorageException> failedRead = Optional.empty();

    /**
     * {@code local} shows the replica's content, unless that is empty. {@code lost} has each
     * volume's ranges that are copied even if neither side has changed them.
     */
    PointCopy(
            PointSide source,
            Optional<PointSide> local,
            List<ChangeList> lost,
            List<VolumeRow> volumes,
            ReplicaVolumes data) {
        this.source = source;
        this.local = local;
        this.lost = lost;
        this.volumes = volumes;
        this.data = data;
    }

    /** Returns the next list that has ranges, or else the last one. */
    private ChangeList changes(Place at) {
        ChangeList list = union(at);
        while (list.ranges().isEmpty() && list.next() != ChangeList.END) {
            list = union(new Place(at.volume, list.next()));
        }
        return list;
    }

    private ChangeList union(Place at) {
        ChangeList theirs = source.changes(at.volume, at.offset);
        ChangeList own =
                local.map(side -> side.changes(at.volume, at.offset))
                        .orElse(ChangeList.NONE)
                        .union(lost.get(at.volume).from(at.offset));
        return theirs.union(
                own.ranges().isEmpty()
                        ? own
                        : own.classifiedBy(source.allocated(at.volume, own.firstBlockOffset())));
    }

    /**
     * Counts the data, and the space for writing it or for going back to {@code newest}, whichever
     * is more: an incomplete copy is discarded before it is undone. Returns empty if nothing
     * differs.
     */
    Optional<Progress> plan(Optional<PointSide> newest) {
        List<ExtentReservation> reserved = new ArrayList<>();
        long total = 0;
        long ranges = 0;
        for (int volume = 0; volume < volumes.size(); volume++) {
            StoredEstimate written = new StoredEstimate(volumes.get(volume));
            StoredEstimate undone = new StoredEstimate(volumes.get(volume));
            long offset = 0;
            while (offset != ChangeList.END) {
                Place at = new Place(volume, offset);
                ChangeList list = changes(at);
                ranges += list.ranges().size();
                if (ranges <= MAX_CACHED_RANGES) {
                    cached.put(at, list);
                }
                addData(list.ranges(), written);
                newest.ifPresent(point -> addUndo(point, at, list, undone));
                offset = list.next();
            }
            total += written.plain().total();
            List<Long> needed =
                    source.stored(volume, written)
                            .combine(
                                    newest.isPresent()
                                            ? newest.get().stored(volume, undone)
                                            : undone.plain(),
                                    Math::max)
                            .toList();
            for (int i = 0; i < needed.size(); i++) {
                if (needed.get(i) > 0) {
                    reserved.add(
                            new ExtentReservation(
                                    volumes.get(volume).extents().get(i),
                                    needed.get(i),
                                    needed.get(i)));
                }
            }
        }
        return ranges == 0
                ? Optional.empty()
                : Optional.of(new Progress(new PointTransfer.Cursor(0, 0, 0, total), reserved));
    }

    private static void addData(List<ChangedRange> ranges, StoredEstimate sum) {
        ranges.stream()
                .filter(ChangedRange::data)
                .forEach(range -> sum.add(range.offset(), range.length()));
    }

    private static void addUndo(PointSide newest, Place at, ChangeList list, StoredEstimate sum) {
        if (list.zeroBytes() <= ESTIMATED_UNDO_BYTES) {
            long size = newest.size(at.volume);
            list.ranges().stream()
                    .filter(range -> range.offset() < size)
                    .forEach(range ->
                            sum.add(range.offset(), Math.min(range.end(), size) - range.offset()));
            return;
        }
        ChangeList left = list;
        while (!left.ranges().isEmpty()) {
            ChangeList old =
                    left.classifiedBy(newest.allocated(at.volume, left.firstBlockOffset()));
            addData(old.ranges(), sum);
            left = left.from(old.next());
        }
    }

    /**
     * Copies and flushes the next pieces, which all belong to one volume. If a read fails after
     * some progress, the next call throws its failure.
     */
    Progress advance(Progress before, long publication, int maxPieces) {
        if (failedRead.isPresent()) {
            throw failedRead.get();
        }
        PointTransfer.Cursor cursor = before.cursor();
        Place at = new Place(cursor.volume(), cursor.offset());
        VolumeRow volume = volumes.get(at.volume);
        ChangeList list = Optional.ofNullable(cached.remove(at)).orElseGet(() -> changes(at));
        Deque<ChangedRange> left = new ArrayDeque<>(list.ranges());
        List<List<ChangedRange>> pieces = new ArrayList<>();
        while (!left.isEmpty() && pieces.size() < maxPieces) {
            pieces.add(takePiece(left));
        }
        StoredBytes stored = StoredBytes.atMost(volume);
        if (!pieces.isEmpty()) {
            PointReader reader = source.reader(at.volume);
            ReplicaVolumes.Writer writer = writer(volume.id(), publication);
            List<List<ChangedRange>> missing =
                    pieces.subList(copyAll(pieces, reader, writer, stored), pieces.size());
            missing.reversed().forEach(piece -> piece.reversed().forEach(left::addFirst));
            missing.clear();
            writer.flush();
        }
        // A smaller source can end inside a block, but lists begin only at block boundaries.
        long next = left.isEmpty() ? list.next() : left.getFirst().offset() & -Blocks.SIZE;
        if (!left.isEmpty()) {
            cached.put(new Place(at.volume, next), new ChangeList(List.copyOf(left), list.next()));
        }
        long written =
                pieces.stream()
                        .flatMap(List::stream)
                        .filter(ChangedRange::data)
                        .mapToLong(ChangedRange::length)
                        .sum();
        boolean ended = next == ChangeList.END;
        if (ended) {
            close();
        }
        return new Progress(
                new PointTransfer.Cursor(
                        ended ? at.volume + 1 : at.volume,
                        ended ? 0 : next,
                        cursor.doneBytes() + written,
                        cursor.totalBytes()),
                less(before.reserved(), volume, stored.bytes().toList()));
    }

    private ReplicaVolumes.Writer writer(VolumeId volume, long publication) {
        if (target.filter(open -> open.volume.equals(volume) && open.publication == publication)
                .isEmpty()) {
            close();
            target = Optional.of(new Target(volume, publication, data.writer(volume, publication)));
        }
        return target.orElseThrow().writer;
    }

    /** Detaches the volume that is being written. */
    @Override
    public void close() {
        target.ifPresent(open -> open.writer.close());
        target = Optional.empty();
    }

    private static List<ExtentReservation> less(
            List<ExtentReservation> reserved, VolumeRow volume, List<Long> written) {
        Map<ExtentId, Long> used = new HashMap<>();
        for (int i = 0; i < written.size(); i++) {
            used.put(volume.extents().get(i), written.get(i));
        }
        return reserved.stream()
                .map(space ->
                        new ExtentReservation(
                                space.extent(),
                                space.totalBytes(),
                                Math.max(
                                        0,
                                        space.remainingBytes()
                                                - used.getOrDefault(space.extent(), 0L))))
                .toList();
    }

    /** Removes as many ranges as one request can fetch. */
    private static List<ChangedRange> takePiece(Deque<ChangedRange> left) {
        List<ChangedRange> piece = new ArrayList<>();
        long room = PointReader.MAX_BYTES;
        while (!left.isEmpty() && room > 0 && piece.size() < PointReader.MAX_RANGES) {
            ChangedRange range = left.remove();
            long length = Math.min(range.length(), range.data() ? room : MAX_ZERO_BYTES);
            piece.add(new ChangedRange(range.offset(), length, range.data()));
            room -= range.data() ? length : 0;
            if (length < range.length()) {
                left.addFirst(
                        new ChangedRange(
                                range.offset() + length, range.length() - length, range.data()));
                break;
            }
        }
        return piece;
    }

    /** Returns how many pieces, from the first on, were written. */
    private int copyAll(
            List<List<ChangedRange>> pieces,
            PointReader reader,
            ReplicaVolumes.Writer writer,
            StoredBytes stored) {
        Set<Integer> written = ConcurrentHashMap.newKeySet();
        IntPredicate copy =
                i -> {
                    Optional<byte[]> fetched = read(pieces.get(i), reader);
                    fetched.ifPresent(bytes -> {
                        write(pieces.get(i), bytes, writer);
                        write(pieces.get(i), bytes, stored);
                        written.add(i);
                    });
                    return fetched.filter(bytes -> bytes.length > 0).isPresent();
                };
        data.runSome(
                IntStream.range(0, pieces.size())
                        .<PieceCopy>mapToObj(i -> () -> copy.test(i))
                        .toList());
        if (!written.contains(0)) {
            throw failedRead.orElseThrow();
        }
        return (int) IntStream.range(0, pieces.size()).takeWhile(written::contains).count();
    }

    /** Returns empty once the source has not answered. */
    private Optional<byte[]> read(List<ChangedRange> piece, PointReader reader) {
        if (failedRead.isPresent()) {
            return Optional.empty();
        }
        List<ChangedRange> wanted = piece.stream().filter(ChangedRange::data).toList();
        try {
            return Optional.of(wanted.isEmpty() ? new byte[0] : reader.read(wanted));
        } catch (StorageException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            failedRead = Optional.of(e);
            return Optional.empty();
        }
    }

    private static void write(List<ChangedRange> piece, byte[] bytes, SnapshotCopy.Target writer) {
        int from = 0;
        for (ChangedRange range : piece) {
            if (range.data()) {
                from +=
                        SnapshotCopy.write(
                                range.offset(),
                                range.length() == bytes.length
                                        ? bytes
                                        : Arrays.copyOfRange(
                                                bytes, from, from + (int) range.length()),
                                writer);
            } else {
                writer.zero(range.offset(), range.length());
            }
        }
    }
}
