package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogFile;
import io.ashlar.dataplane.store.log.task.IncrementalJobs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a disk that fails, disappears or turns read-only is reported, and fails only its
 * device.
 */
class DeviceFailureTest {

    private static final LogOptions OPTIONS = LogOptions.DEFAULT;

    @TempDir private Path directory = Path.of("");
    private volatile boolean readOnly;
    private volatile boolean unsyncable;
    private volatile boolean broken;
    private volatile boolean heapFull;
    private volatile boolean evicted;
    private volatile String unreadable = "";

    private final FaultyFiles.Fault fault =
            new FaultyFiles.Fault() {
                @Override
                public void write(String name, DeviceFile file, ByteBuffer source, long at)
                        throws IOException {
                    if (readOnly) {
                        throw new IOException("Read-only file system");
                    }
                    if (broken) {
                        throw new IllegalStateException("an invariant");
                    }
                    file.write(source, at);
                }

                @Override
                public int read(String name, DeviceFile file, ByteBuffer target, long at)
                        throws IOException {
                    allocate();
                    if (name.equals(unreadable)) {
                        throw new IOException("Input/output error");
                    }
                    return file.read(target, at);
                }

                @Override
                public Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
                    return file.cached(length).map(PageCache::new);
                }

                @Override
                public void sync(String name, DeviceFile file) throws IOException {
                    if (unsyncable) {
                        throw new IOException("Input/output error");
                    }
                    file.sync();
                }
            };

    private final class PageCache implements CachedBytes {

        private final CachedBytes real;

        PageCache(CachedBytes real) {
            this.real = real;
        }

        @Override
        public boolean read(int length, long at, Sink sink) {
            return fetch(length, at, sink);
        }

        @Override
        public boolean fetch(int length, long at, Sink sink) {
            if (evicted) {
                return false;
            }
            allocate();
            return real.fetch(length, at, sink);
        }
    }

    private void allocate() {
        if (heapFull) {
            heapFull = false;
            throw new OutOfMemoryError("planted");
        }
    }

    @BeforeEach
    void format() {
        Samples.format(directory, "64MiB");
    }

    @Test
    void aFailureIsAnsweredThoughTheDiskHangsAfterwards() throws Exception {
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        FaultyFiles.Fault hanging =
                new FaultyFiles.Fault() {
                    @Override
                    public void write(String name, DeviceFile file, ByteBuffer source, long at)
                            throws IOException {
                        if (readOnly && !name.equals(LogFile.NAME)) {
                            answer.join();
                        }
                        fault.write(name, file, source, at);
                    }
                };
        try (LogStore store = open(hanging)) {
            new BlockingClient(store).create(Samples.M1, 1, 256);
            readOnly = true;
            store.submitPlugged(
                    Samples.M1,
                    Samples.write(1, 1, 0, Samples.payload(1, 1)),
                    Runnable::run,
                    answer::complete);
            store.unplug();
            assertInstanceOf(
                    StoreAnswer.Failed.class, answer.orTimeout(30, TimeUnit.SECONDS).get());
        }
    }

    private LogStore open() throws IOException {
        return open(fault);
    }

    private LogStore open(FaultyFiles.Fault fault) throws IOException {
        return Samples.open(directory, fault, OPTIONS);
    }

    private static void fill(BlockingClient client, MirrorId mirror) {
        client.create(mirror, mirror.value(), 1000);
        client.done(mirror, Samples.write(1, 1, 3, Samples.payload(1, 1)));
        client.done(mirror, new StoreRequest.Sync());
    }

    @Test
    void aDiskThatTurnsReadOnlyFailsTheDeviceAndEveryMirrorOnIt() throws IOException {
        try (LogStore store = open()) {
            BlockingClient client = new BlockingClient(store);
            fill(client, Samples.M1);
            fill(client, Samples.M2);
            assertTrue(store.failure().isEmpty());
            readOnly = true;

            StoreAnswer.Failed failed =
                    client.failed(Samples.M1, Samples.write(1, 2, 4, Samples.payload(2, 1)));

            assertEquals(ErrorCode.IO, failed.code());
            assertTrue(failed.message().contains("Read-only"), failed.message());
            assertTrue(store.failure().orElseThrow().contains(Samples.DEVICE.toString()));
            assertEquals(
                    Long.MAX_VALUE, store.roomBytes(Samples.M2), "no write is refused for space");
            for (StoreRequest later :
                    List.of(
                            new StoreRequest.Sync(),
                            new StoreRequest.Read(Samples.range(3, 1)),
                            new StoreRequest.ListChanged(0),
                            Samples.write(1, 2, 4, Samples.payload(2, 1)))) {
                assertEquals(ErrorCode.IO, client.failed(Samples.M2, later).code());
            }
        }
        readOnly = false;
        try (LogStore again = open()) {
            assertEquals(1, again.recovered().getFirst().last().seq());
            assertEquals(
                    Samples.payload(1, 1),
                    new BlockingClient(again).read(Samples.M1, Samples.range(3, 1)));
        }
    }

    /** The disk is healthy, and failing the device would turn a load spike into a rebuild. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadWithoutMemoryFailsAlone(boolean fromDisk) throws IOException {
        evicted = fromDisk;
        try (LogStore store = open()) {
            BlockingClient client = new BlockingClient(store);
            fill(client, Samples.M1);
            StoreRequest read = new StoreRequest.ReadImage(0, new long[] {1 << 3, 0, 0, 0});
            heapFull = true;
            StoreAnswer.Failed failed = client.failed(Samples.M1, read);
            assertEquals(ErrorCode.INVALID, failed.code());
            assertTrue(store.failure().isEmpty());
            assertInstanceOf(StoreAnswer.Image.class, client.settle(Samples.M1, read));
        }
    }

    @Test
    void aFailedSyncIsNeverRetriedAndMakesTheMirrorsSuspect() throws IOException {
        try (LogStore store = open()) {
            BlockingClient client = new BlockingClient(store);
            fill(client, Samples.M1);
            client.done(Samples.M1, Samples.write(1, 2, 4, Samples.payload(2, 1)));
            unsyncable = true;
            assertEquals(ErrorCode.IO, client.failed(Samples.M1, new StoreRequest.Sync()).code());
            unsyncable = false;
            assertEquals(ErrorCode.IO, client.failed(Samples.M1, new StoreRequest.Sync()).code());
        }
        try (LogStore again = open()) {
            Payload read = new BlockingClient(again).read(Samples.M1, Samples.range(3, 1));
            assertEquals(Samples.payload(1, 1), read);
        }
    }

    /** The kernel reports the error only once, so the next start would not see it. */
    @Test
    void aSyncThatFailsWhileTheDeviceIsOpenedMakesTheMirrorsSuspect() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 32L << 20, 1 << 20);
        DeviceEnvironment same = Samples.environment("boot-1", () -> 5);
        BenchDevice killed = new BenchDevice(disk, same, OPTIONS);
        killed.create(Samples.M1, 1, 256);
        killed.done(Samples.M1, Samples.write(1, 1, 3, Samples.payload(1, 1)));

        FaultyFiles.Fault once =
                new FaultyFiles.Fault() {
                    @Override
                    public void sync(String name, DeviceFile file) throws IOException {
                        if (name.equals(LogFile.NAME)) {
                            throw new IOException("Input/output error");
                        }
                        file.sync();
                    }
                };
        assertThrows(
                IOException.class,
                () -> new BenchDevice(new FaultyFiles(disk, once), same, OPTIONS));

        BenchDevice next = new BenchDevice(disk, same, OPTIONS);
        assertTrue(next.recovered().getFirst().standing().suspect());
    }

    /** The whole device fails and every request gets an error, so that no caller hangs. */
    @Test
    void anInvariantThatBreaksWhileTheLogIsWrittenFailsTheDevice() throws IOException {
        try (LogStore store = open()) {
            BlockingClient client = new BlockingClient(store);
            fill(client, Samples.M1);
            broken = true;
            StoreRequest write = Samples.write(1, 2, 4, Samples.payload(2, 1));
            assertEquals(ErrorCode.IO, client.failed(Samples.M1, write).code());
            assertEquals(ErrorCode.IO, client.failed(Samples.M2, write).code());
            broken = false;
        }
    }

    /** One copy of a twin file is enough, even if a sector of the other is unreadable. */
    @Test
    void anUnreadableCopyIsRepairedFromTheOther() throws IOException {
        try (LogStore store = open()) {
            fill(new BlockingClient(store), Samples.M1);
        }
        for (String name : List.of("device-a", "table-a", "table-b", "map-a", "map-b")) {
            unreadable = name;
            try (LogStore store = open()) {
                assertEquals(
                        Samples.payload(1, 1),
                        new BlockingClient(store).read(Samples.M1, Samples.range(3, 1)));
            }
        }
    }

    @Test
    void anOpenThatFailsLeavesNoFileOpen() throws IOException {
        Files.delete(directory.resolve("map-b"));
        assertThrows(
                StorageException.class,
                () -> LogStore.open(directory, Samples.CLUSTER, LogOptions.DEFAULT));
        assertThrows(StorageException.class, () -> DeviceInspector.open(directory));
        assertEquals(List.of(), openFilesBelow(directory));
    }

    private static List<String> openFilesBelow(Path directory) throws IOException {
        List<String> open = new ArrayList<>();
        try (Stream<Path> handles = Files.list(Path.of("/proc/self/fd"))) {
            for (Path handle : handles.toList()) {
                try {
                    Path target = Files.readSymbolicLink(handle);
                    if (target.startsWith(directory.toRealPath())) {
                        open.add(target.toString());
                    }
                } catch (NoSuchFileException e) {
                    // the handle of the listing itself
                    assertTrue(handle.startsWith("/proc/self/fd"));
                }
            }
        }
        return open;
    }

    /** Dropping a large mirror, or listing its changes, is interleaved with other requests. */
    @Test
    void aScanOfALargeMapDoesNotBlockOtherRequests() throws IOException {
        ForgetfulDisk disk = new ForgetfulDisk();
        Samples.format(disk, 32L << 20, 1 << 20);
        BenchDevice device = BenchDevice.firstBoot(disk, OPTIONS);
        long pages = 3 * IncrementalJobs.PAGES;
        device.create(Samples.M1, 1, pages * 256);
        device.create(Samples.M2, 2, 256);
        for (int i = 0; i < pages; i++) {
            device.change(Samples.M1, i + 1, Samples.data(i * 256L, Samples.payload(i, 1)));
        }
        List<StoreAnswer> changed = device.ask(Samples.M1, new StoreRequest.ListChanged(10));
        assertEquals(List.of(), changed);
        assertInstanceOf(
                StoreAnswer.Blocks.class,
                device.ask(Samples.M2, new StoreRequest.Read(Samples.range(0, 1))).getFirst());
        device.flush();
        assertEquals(List.of(), changed);
        device.flush();
        StoreAnswer.Changed listed =
                assertInstanceOf(StoreAnswer.Changed.class, changed.getFirst());
        assertEquals(pages - 10, listed.blocks().size());

        long before = device.roomBytes();
        List<StoreAnswer> late = device.ask(Samples.M1, new StoreRequest.ListChanged(0));
        device.settle(Samples.M1, new StoreRequest.Drop());
        StoreAnswer.Failed gone = assertInstanceOf(StoreAnswer.Failed.class, late.getFirst());
        assertEquals(ErrorCode.NOT_FOUND, gone.code());
        device.close();
        device = new BenchDevice(disk, Samples.environment("boot-1", () -> 6), OPTIONS);
        long after = device.roomBytes();
        assertTrue(after >= before + pages * 4096, after + " after a drop, before " + before);
    }
}
