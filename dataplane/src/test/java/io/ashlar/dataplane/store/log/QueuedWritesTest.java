package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.file.WriteBehind;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.write.BatchMemory;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a device on a disk that completes direct writes as late as possible, or never. */
final class QueuedWritesTest implements FaultyFiles.Fault {

    private static final int SEGMENT = 2 << 20;
    private static final int BLOCKS = 4096;
    private static final LogOptions OPTIONS =
            new LogOptions(1 << 20, 8 << 20, 16 << 20, 0, 64, 1, true);

    private record Queued(DeviceFile file, ByteBuffer bytes, long at) {}

    private final ForgetfulDisk disk = new ForgetfulDisk();
    private final List<Queued> queued = new ArrayList<>();
    private final Payload[] model = new Payload[BLOCKS];
    private final Random random = new Random(1);
    private BenchDevice device;
    private long seq;
    private int mostQueued;
    private boolean broken;
    private BooleanSupplier declines = () -> false;

    @BeforeEach
    void create() throws IOException {
        Samples.format(disk, 32L * SEGMENT, SEGMENT);
        device = open();
        device.create(Samples.M1, 1, BLOCKS);
    }

    private BenchDevice open() throws IOException {
        BenchDevice opened =
                new BenchDevice(
                        new FaultyFiles(disk, this),
                        Samples.environment("boot", random::nextLong),
                        OPTIONS);
        opened.expectNoReads(Samples.M1);
        return opened;
    }

    private StoredMirror startAgain() throws IOException {
        device = open();
        StoredMirror found = device.recovered().getFirst();
        seq = found.last().seq();
        return found;
    }

    @Override
    public WriteBehind uncached(DeviceFile file, WriteBehind through) {
        return new WriteBehind() {
            @Override
            public boolean write(ByteBuffer source, long at) throws IOException {
                if (declines.getAsBoolean()) {
                    return through.write(source, at);
                }
                assertEquals(0, (at + source.remaining()) % BatchMemory.PAGE);
                queued.add(new Queued(file, source.slice(), at));
                mostQueued = Math.max(mostQueued, queued.size());
                return true;
            }

            @Override
            public void settle() throws IOException {
                landAll(LogFile.NAME);
            }

            @Override
            public void reclaim(ByteBuffer memory) throws IOException {
                for (Queued write : List.copyOf(queued)) {
                    MemorySegment used = MemorySegment.ofBuffer(write.bytes);
                    if (used.asOverlappingSlice(MemorySegment.ofBuffer(memory)).isPresent()) {
                        land(write);
                    }
                }
            }
        };
    }

    private void land(Queued write) throws IOException {
        if (broken) {
            throw new IOException("Input/output error");
        }
        queued.removeIf(other -> other.at == write.at);
        write.file.write(write.bytes, write.at);
    }

    private void landAll(String name) throws IOException {
        while (name.equals(LogFile.NAME) && !queued.isEmpty()) {
            land(queued.getLast());
        }
    }

    @Override
    public void write(String name, DeviceFile file, ByteBuffer source, long at) throws IOException {
        landAll(name);
        file.write(source, at);
    }

    @Override
    public int read(String name, DeviceFile file, ByteBuffer target, long at) throws IOException {
        landAll(name);
        return file.read(target, at);
    }

    @Override
    public void sync(String name, DeviceFile file) throws IOException {
        landAll(name);
        file.sync();
    }

    /** Submits one batch of writes with these lengths in blocks, and checks that all succeed. */
    private void batch(int... lengths) {
        List<List<StoreAnswer>> answers = new ArrayList<>();
        for (int blocks : lengths) {
            int first = random.nextInt(BLOCKS - blocks);
            Payload payload = Samples.payload(++seq, blocks);
            Change change = new Change.Data(Samples.range(first, blocks), payload);
            answers.add(device.ask(Samples.M1, Samples.write(1, seq, change, seq - 1)));
            for (int block = 0; block < blocks; block++) {
                model[first + block] = payload.slice(block, 1);
            }
        }
        device.flush();
        while (device.parked()) {
            device.sync();
        }
        answers.forEach(answer -> assertEquals(List.of(new StoreAnswer.Done()), answer));
    }

    private void checkAll() {
        for (int block = 0; block < BLOCKS; block++) {
            assertEquals(
                    model[block] == null ? Payload.zeros(1) : model[block],
                    device.read(Samples.M1, Samples.range(block, 1)));
        }
    }

    /** The parameter is the percentage of direct writes that fall back to the page cache. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void batchesOfAnySizeSurviveAKill(int declined) throws IOException {
        declines = () -> random.nextInt(100) < declined;
        int[] lengths = {1, 8, 16, 16, 16, 17, 32, 32, 100, 256};
        for (int cacheIdentity = 0; cacheIdentity < 4; cacheIdentity++) {
            for (int i = 0; i < 150; i++) {
                batch(
                        random.ints(1 + random.nextInt(3), 0, lengths.length)
                                .map(n -> lengths[n])
                                .toArray());
                if (random.nextInt(20) == 0) {
                    device.sync();
                }
            }
            landAll(LogFile.NAME);
            assertFalse(startAgain().standing().suspect());
            checkAll();
        }
        assertTrue(mostQueued > 2, mostQueued + " at most");
    }

    /** The write of 60 blocks fits the segment, but not behind the padding of the one before. */
    @Test
    void paddingPushesNoRecordOverTheEndOfItsSegment() throws IOException {
        batch(200);
        batch(200);
        batch(49, 60);
        batch(16, 16);
        landAll(LogFile.NAME);

        assertEquals(6, startAgain().last().seq());
        checkAll();
    }

    @Test
    void anIdleDeviceLearnsThatAWriteWasLost() {
        batch(16, 16);
        broken = true;

        device.pass(1);

        device.failed(Samples.M1, new StoreRequest.ListCuts());
    }

    @Test
    void aWriteThatFailsBehindAKillMakesMirrorsSuspect() throws IOException {
        batch(16, 16);
        batch(16);
        queued.removeLast();
        landAll(LogFile.NAME);

        StoredMirror found = startAgain();

        assertEquals(2, found.last().seq());
        assertTrue(found.standing().suspect());
    }

    @Test
    void aLostWriteMakesMirrorsSuspectOnlyOnce() throws IOException {
        batch(16, 16, 16, 16);
        queued.clear();
        assertTrue(startAgain().standing().suspect());
        device.settle(Samples.M1, new StoreRequest.Persist(Standing.NEW));

        assertFalse(startAgain().standing().suspect());
    }
}
