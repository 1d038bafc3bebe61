package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.DeviceClient.assertFull;
import static io.ashlar.dataplane.store.log.Samples.CLUSTER;
import static io.ashlar.dataplane.store.log.Samples.M1;
import static io.ashlar.dataplane.store.log.Samples.M2;
import static io.ashlar.dataplane.store.log.Samples.label;
import static io.ashlar.dataplane.store.log.Samples.payload;
import static io.ashlar.dataplane.store.log.Samples.range;
import static io.ashlar.dataplane.store.log.Samples.write;
import static io.ashlar.dataplane.store.log.Samples.zero;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.journal.RunQuery;
import io.ashlar.dataplane.server.ServerFiles;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.metadata.model.EpochStart;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a device in a real directory, with its real threads. */
class LogStoreTest {

    @TempDir Path directory;
    private static final long BLOCKS = 1000;
    @AutoClose private LogStore store;
    private BlockingClient client;

    @BeforeEach
    void format() {
        Samples.format(directory, "32MiB");
        open();
        client.create(M1, 5, BLOCKS);
    }

    private void open() {
        store = LogStore.open(directory, CLUSTER, LogOptions.DEFAULT);
        client = new BlockingClient(store);
    }

    private StoredMirror reopen() {
        store.close();
        open();
        return store.recovered().getFirst();
    }

    @Test
    void readsWhatWasWrittenAndZerosElsewhere() {
        Payload data = payload(1, 3);
        client.done(M1, write(1, 1, 10, data));
        assertEquals(data, client.read(M1, range(10, 3)));
        Payload around = client.read(M1, range(9, 5));
        assertEquals(Payload.zeros(1), around.slice(0, 1));
        assertEquals(data, around.slice(1, 3));
        assertEquals(-1, around.firstCorrupt());
    }

    @Test
    void keepsEverythingOverAnOrderlyRestart() {
        client.done(M1, write(1, 1, 10, payload(1, 3)));
        client.done(M1, zero(1, 2, range(11, 1), true));
        Standing standing =
                new Standing(
                        4, false, 99, new Roster(3, List.of(M1), List.of(new EpochStart(1, 1))));
        client.done(M1, new StoreRequest.Persist(standing));
        StoredMirror mirror = reopen();
        assertEquals(M1, mirror.id());
        assertEquals(label(5, BLOCKS), mirror.label());
        assertEquals(standing, mirror.standing());
        assertEquals(new Position(1, 2), mirror.last());
        assertEquals(payload(1, 3).slice(2, 1), client.read(M1, range(12, 1)));
        assertEquals(Payload.zeros(1), client.read(M1, range(11, 1)));
    }

    @Test
    void anUnchangedStateDoesNotRewriteTheTable() throws IOException {
        StoreRequest persist = new StoreRequest.Persist(new Standing(4, false, 99, Roster.NONE));
        client.done(M1, persist);
        byte[] table = Files.readAllBytes(directory.resolve("table-a"));

        client.done(M1, persist);

        assertArrayEquals(table, Files.readAllBytes(directory.resolve("table-a")));
    }

    @Test
    void aSeqStaysWithItsBlockOverTrimAndRestart() {
        client.done(M1, write(1, 1, 10, payload(1, 3)));
        client.done(M1, zero(1, 2, range(11, 1), true));
        reopen();
        BlockSet changed = TestValues.blocks(range(11, 1));
        assertEquals(
                new StoreAnswer.Changed(changed),
                client.settle(M1, new StoreRequest.ListChanged(1)));
        assertArrayEquals(
                new byte[] {PageImage.DATA, PageImage.HOLE, PageImage.DATA, PageImage.HOLE},
                client.kinds(M1, RunQuery.current(range(10, 4))));
    }

    @Test
    void aCopiedPageTakesOverContentAndSeqsAsTheyAre() {
        client.done(M1, write(1, 1, 300, payload(1, 3)));
        BlockSet stale = TestValues.blocks(range(300, 4));
        client.append(M1, new JournalRecord.ResyncStart(new Position(2, 50), stale, List.of()));
        PageImage image =
                new PageImage(
                        1,
                        new int[] {44, 45, 46},
                        new long[] {0, 40, 41},
                        new byte[] {PageImage.HOLE, PageImage.DATA, PageImage.ZERO},
                        payload(2, 1));
        client.append(M1, new JournalRecord.CopyPage(image));
        assertEquals(1, store.copiedPages());
        StoredMirror mirror = reopen();
        stale.remove(range(300, 3));
        assertEquals(new Position(2, 50), mirror.last());
        assertEquals(stale, mirror.stale());
        assertEquals(payload(2, 1), client.read(M1, range(301, 1)));
        PageImage back = client.image(M1, 1, image.mask());
        assertArrayEquals(image.indexes(), back.indexes());
        assertArrayEquals(image.seqs(), back.seqs());
        assertArrayEquals(image.kinds(), back.kinds());
        assertEquals(image.data(), back.data());
    }

    @Test
    void aRepairCountsOnlyWhileTheBlockHoldsTheSameChange() {
        client.done(M1, write(1, 1, 10, payload(1, 1)));
        client.append(M1, new JournalRecord.Repair(10, 1, payload(8, 1)));
        assertEquals(payload(8, 1), client.read(M1, range(10, 1)));
        client.done(M1, write(1, 2, 10, payload(2, 1)));
        client.append(M1, new JournalRecord.Repair(10, 1, payload(9, 1)));
        assertEquals(payload(2, 1), client.read(M1, range(10, 1)));
        assertEquals(new Position(1, 2), reopen().last());
    }

    @Test
    void givesBackTheTailAboveTheFloorInOrder() {
        for (int seq = 1; seq <= 5; seq++) {
            Change change = Samples.data(seq, payload(seq, 2));
            client.done(M1, write(3, seq, change, 2));
        }
        reopen();
        StoreAnswer.Tail tail = tail(3, 9, 1 << 20);
        assertEquals(
                List.of(3L, 4L, 5L), tail.records().stream().map(r -> r.position().seq()).toList());
        assertEquals(Samples.data(3, payload(3, 2)), tail.records().get(0).change());
        assertEquals(1, tail(3, 9, 1).records().size());
        assertEquals(
                ErrorCode.INVALID, client.failed(M1, new StoreRequest.ReadTail(2, 9, 1)).code());
    }

    private StoreAnswer.Tail tail(long from, long to, int bytes) {
        return assertInstanceOf(
                StoreAnswer.Tail.class,
                client.settle(M1, new StoreRequest.ReadTail(from, to, bytes)));
    }

    @Test
    void aDroppedMirrorIsGoneAndItsIdCanBeReused() {
        client.done(M1, write(1, 1, 10, payload(1, 1)));
        client.done(M1, new StoreRequest.Drop());
        client.done(M1, new StoreRequest.Drop());
        assertEquals(ErrorCode.NOT_FOUND, client.failed(M1, new StoreRequest.Sync()).code());
        client.create(M1, 6, 1000);
        StoredMirror mirror = reopen();
        assertEquals(Position.START, mirror.last());
        assertEquals(Payload.zeros(1), client.read(M1, range(10, 1)));
    }

    @Test
    void refusesWhatDoesNotFit() {
        assertEquals(ErrorCode.INVALID, client.failed(M1, write(1, 2, 0, payload(1, 1))).code());
        assertEquals(ErrorCode.INVALID, client.failed(M1, write(1, 1, 999, payload(1, 2))).code());
        assertEquals(
                ErrorCode.INVALID, client.failed(M1, new StoreRequest.Read(range(999, 2))).code());
        assertEquals(
                ErrorCode.ALREADY_EXISTS,
                client.failed(M1, new StoreRequest.Create(label(6, 1000))).code());
        assertEquals(ErrorCode.NOT_FOUND, client.failed(M2, new StoreRequest.Sync()).code());
        client.create(M1, 5, BLOCKS);
    }

    @Test
    void aMirrorThatGrowsKeepsWhatItHasAndReadsAsZerosBehindIt() {
        client.done(M1, write(1, 1, 990, payload(1, 10)));
        client.create(M1, 5, 5000);
        assertEquals(payload(1, 10), client.read(M1, range(990, 10)));
        assertEquals(Payload.zeros(10), client.read(M1, range(4990, 10)));
        client.done(M1, write(1, 2, 4999, payload(2, 1)));
        client.done(M1, new StoreRequest.Sync());

        StoredMirror mirror = reopen();
        assertEquals(label(5, 5000), mirror.label());
        assertEquals(payload(1, 10), client.read(M1, range(990, 10)));
        assertEquals(payload(2, 1), client.read(M1, range(4999, 1)));
        assertEquals(
                ErrorCode.INVALID,
                client.failed(M1, new StoreRequest.Create(label(5, 1000))).code());
    }

    @Test
    void neverReturnsABlockWhoseBytesChangedOnDisk() throws Exception {
        client.done(M1, write(1, 1, 10, payload(1, 4)));
        client.done(M1, new StoreRequest.Sync());
        ServerFiles.corrupt(directory.resolve("log"), payload(1, 4).slice(2, 1).bytes(), 100);
        StoreAnswer.Corrupt corrupt = client.readDamaged(M1, range(9, 6));
        assertArrayEquals(new long[] {12}, corrupt.bad());
        assertArrayEquals(new long[] {1}, corrupt.seqs());
        client.append(M1, new JournalRecord.Repair(12, 1, payload(1, 4).slice(2, 1)));
        assertEquals(payload(1, 4), client.read(M1, range(10, 4)));
    }

    @Test
    void aFullDeviceRefusesDataBeforeItAppendsAndStillTrims() {
        client.create(M2, 6, 100_000);
        long seq = fill(M2, 1);
        // 4 of 16 segments are reserved; 13/16 of the rest hold 78 changes with their overhead.
        assertTrue(seq > 70, "full after " + seq + " changes of 256 KiB on 32 MiB");
        client.done(M2, zero(1, seq, range(0, 64 * 20), true));
        client.done(M2, new StoreRequest.Persist(new Standing(2, false, 0, Roster.NONE)));
        assertTrue(fill(M2, seq + 1) > seq + 19, "what was trimmed is not taken back");
        client.done(M2, new StoreRequest.Drop());
        client.done(M1, new StoreRequest.Drop());
        client.create(M1, 5, 100_000);
        assertTrue(fill(M1, 1) > seq - 3, "what was dropped is not taken back");
    }

    private static StoreRequest.Append fresh(long seq) {
        return write(1, seq, Samples.data(seq * 64, payload(seq, 64)), seq - 1);
    }

    /** Writes 64 new blocks per change until the device is full. Returns the next seq. */
    private long fill(MirrorId mirror, long from) {
        client.done(mirror, new StoreRequest.Sync());
        long seq = from;
        StoreAnswer answer = client.settle(mirror, fresh(seq));
        while (answer instanceof StoreAnswer.Done) {
            seq++;
            answer = client.settle(mirror, fresh(seq));
        }
        assertFull(answer);
        return seq;
    }

    /** Linux releases all of a process's locks on a file when it closes any descriptor for it. */
    @Test
    void aRefusedSecondOpenTakesNothingFromTheFirst() throws Exception {
        assertCode(ErrorCode.IN_USE, CLUSTER);
        Object lock = Files.getAttribute(directory.resolve("lock"), "unix:ino");
        String locks = Files.readString(Path.of("/proc/locks"));
        assertTrue(locks.contains(":" + lock + " "), locks);
    }

    @Test
    void refusesASecondOpenAForeignClusterAndAMissingFile() throws Exception {
        assertCode(ErrorCode.IN_USE, CLUSTER);
        store.close();
        assertCode(ErrorCode.WRONG_CLUSTER, new ClusterId(new UUID(9, 9)));
        Files.move(directory.resolve("log"), directory.resolve("away"));
        assertTrue(assertCode(ErrorCode.CORRUPT, CLUSTER).contains("log is missing"));
        Files.move(directory.resolve("away"), directory.resolve("log"));
        open();
    }

    @Test
    void refusesALogThatWasCutShort() throws Exception {
        client.done(M1, write(1, 1, 0, payload(1, 64)));
        store.close();
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("log").toFile(), "rw")) {
            file.setLength(file.length() / 2);
        }
        assertTrue(assertCode(ErrorCode.CORRUPT, CLUSTER).contains("cut short"));
    }

    @Test
    void refusesANewerFormatAndLivesWithOneRottenCopy() throws Exception {
        store.close();
        try (RandomAccessFile file =
                new RandomAccessFile(directory.resolve("table-a").toFile(), "rw")) {
            file.seek(40);
            file.write(77);
        }
        open();
        assertEquals(1, store.recovered().size());
        assertFalse(store.recovered().getFirst().standing().suspect());
    }

    @Test
    void formatRefusesADeviceThatIsOneAndASizeThatIsTooSmall() {
        store.close();
        assertEquals(ErrorCode.ALREADY_EXISTS, formatRefusal("1GiB"));
        assertEquals(ErrorCode.INVALID, formatRefusal("1MiB"));
    }

    private ErrorCode formatRefusal(String size) {
        return assertThrows(StorageException.class, () -> Samples.format(directory, size)).code();
    }

    private String assertCode(ErrorCode code, ClusterId cluster) {
        StorageException e =
                assertThrows(
                        StorageException.class,
                        () -> LogStore.open(directory, cluster, LogOptions.DEFAULT));
        assertEquals(code, e.code());
        return String.valueOf(e.getMessage());
    }

    @Test
    void pluggedRequestsRunAfterUnplug() throws Exception {
        CompletableFuture<StoreAnswer> synced = new CompletableFuture<>();
        store.submitPlugged(M1, write(1, 1, 10, payload(1, 3)), Runnable::run, _ -> {});
        store.submitPlugged(M1, new StoreRequest.Sync(), Runnable::run, synced::complete);

        store.unplug();

        assertEquals(new StoreAnswer.Done(), synced.get(30, TimeUnit.SECONDS));
        assertEquals(payload(1, 3), client.read(M1, range(10, 3)));
    }

    /** The appends are submitted from a reply on the device thread, so they form one batch. */
    @Test
    void appendsOfOneBatchAreAnsweredInOneTaskInTheirOrder() throws InterruptedException {
        BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
        Executor loop = tasks::add;
        List<Integer> answered = new ArrayList<>();
        store.mirrors(_ -> {
            for (int seq : List.of(1, 2, 3)) {
                store.submitPlugged(
                        M1,
                        write(1, seq, seq, payload(seq, 1)),
                        loop,
                        _ -> {
                            answered.add(seq);
                            throw new IllegalStateException(
                                    "planted: must not cost the next its answer");
                        });
            }
        });
        Objects.requireNonNull(tasks.poll(30, TimeUnit.SECONDS)).run();
        assertEquals(List.of(1, 2, 3), answered);
    }

    /** Reuse starts long before space is short or a regular checkpoint is due. */
    @Test
    void segmentsThatWereOverwrittenAreUsedAgainSoon(@TempDir Path large) throws IOException {
        store.close();
        Samples.format(large, "512MiB");
        store =
                LogStore.open(
                        large,
                        CLUSTER,
                        new LogOptions(4 << 20, 1 << 20, 128 << 20, 0, 256, 1, true));
        client = new BlockingClient(store);
        client.create(M1, 5, BLOCKS);
        Change mebibyte = Samples.data(0, payload(1, 256));

        for (long seq = 1; seq <= 100; seq++) {
            client.change(M1, seq, mebibyte);
            client.done(M1, new StoreRequest.Sync());
        }

        long length = Files.size(large.resolve("log"));
        assertTrue(length < 80 << 20, length + " bytes");
    }
}
