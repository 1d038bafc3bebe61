package io.ashlar.dataplane.store.log;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.LoopDisk;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.format.PageCacheIdentity;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Shuts down a real ext4, as after a disk error, and mounts it again. Unsynced writes are lost
 * although the machine did not reboot. Requires root.
 */
class ShutDownFileSystemTest {

    private static final long SHUTDOWN = 0x8004587dL; // EXT4_IOC_SHUTDOWN
    private static final int WITHOUT_LOG = 2; // EXT4_GOING_FLAGS_NOLOGFLUSH

    @TempDir private Path directory;
    private Path disk;
    private Optional<LoopDisk> mounted = Optional.empty();

    @BeforeEach
    void name() {
        disk = directory.resolve("disk");
    }

    private void mountOne(String type) throws IOException {
        mounted = Optional.of(new LoopDisk(directory.resolve("image"), type, 320 << 20, disk));
    }

    private LogStore newDeviceOnExt4() throws IOException {
        mountOne("ext4");
        Samples.format(disk, "32MiB");
        return LogStore.open(disk, Samples.CLUSTER, LogOptions.DEFAULT);
    }

    @AfterEach
    void unmount() throws IOException {
        if (mounted.isPresent()) {
            mounted.get().close();
        }
    }

    @Test
    void makesTheMirrorsSuspect() throws Throwable {
        try (LogStore store = newDeviceOnExt4()) {
            BlockingClient client = new BlockingClient(store);
            client.create(Samples.M1, 1, 1000);
            client.done(Samples.M1, Samples.write(1, 1, 3, Samples.payload(1, 1)));
            client.done(Samples.M1, new StoreRequest.Sync());
            client.done(Samples.M1, Samples.write(1, 2, 4, Samples.payload(2, 1)));
            shutDown();
        }
        mounted.orElseThrow().remount();
        try (LogStore store = LogStore.open(disk, Samples.CLUSTER, LogOptions.DEFAULT)) {
            StoredMirror mirror = store.recovered().getFirst();
            assertEquals(1, mirror.last().seq());
            assertTrue(mirror.standing().suspect());
        }
    }

    @Test
    void aQueuedWriteIsRefusedAfterwards() throws Throwable {
        try (LogStore store = newDeviceOnExt4()) {
            BlockingClient client = new BlockingClient(store);
            store.expectReads(Samples.M1, false);
            client.create(Samples.M1, 1, 1000);
            client.done(Samples.M1, Samples.write(1, 1, 0, Samples.payload(1, 64)));
            shutDown();
            client.failed(Samples.M1, Samples.write(1, 2, 0, Samples.payload(2, 64)));
            assertTrue(store.failure().isPresent());
        }
    }

    /** A restarted container has new mounts, but shares the machine's page cache. */
    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs", "btrfs"})
    void anotherMountOfTheSameFileSystemIsNoLoss(String type) throws IOException {
        mountOne(type);
        PageCacheIdentity before = PageCacheIdentity.of(disk);
        Path other = Files.createDirectory(directory.resolve("other"));
        assertTrue(LoopDisk.run("mount", "--bind", disk.toString(), other.toString()));
        try {
            assertEquals(before, PageCacheIdentity.of(other));
        } finally {
            assertTrue(LoopDisk.run("umount", other.toString()));
        }
        mounted.orElseThrow().remount();
        assertNotEquals(before, PageCacheIdentity.of(disk));
        assertEquals(List.of(before.bootId()), List.of(PageCacheIdentity.of(disk).bootId()));
    }

    @SuppressWarnings("restricted") // the descriptors match the C functions
    private void shutDown() throws Throwable {
        Linker linker = Linker.nativeLinker();
        MethodHandle open =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("open"),
                        FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
        MethodHandle ioctl =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("ioctl"),
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS),
                        Linker.Option.firstVariadicArg(2));
        MethodHandle close =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("close"),
                        FunctionDescriptor.of(JAVA_INT, JAVA_INT));
        try (Arena arena = Arena.ofConfined()) {
            int handle = (int) open.invokeExact(arena.allocateFrom(disk.toString()), 0);
            MemorySegment how = arena.allocateFrom(JAVA_INT, WITHOUT_LOG);
            assertEquals(0, (int) ioctl.invokeExact(handle, SHUTDOWN, how));
            assertEquals(0, (int) close.invokeExact(handle));
        }
    }
}
