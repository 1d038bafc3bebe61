package io.ashlar.dataplane.server.device;

import static io.ashlar.dataplane.TestValues.CLUSTER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.id.DeviceId;
import io.ashlar.dataplane.store.log.DeviceFormat;
import io.ashlar.dataplane.store.log.DeviceOpener;
import io.ashlar.dataplane.store.log.LogOptions;
import io.ashlar.dataplane.store.log.LogStore;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks a server whose device's disk is not mounted. The tests simulate an earlier mount by
 * editing the record in the server's directory.
 */
class MissingDeviceTest {

    @TempDir private Path directory;
    private Path device;
    private Path unmounted;
    private DeviceId first;
    private ByteSize free = ByteSize.parse("64MiB");

    @BeforeEach
    void aDeviceOnADiskOfItsOwn() throws IOException {
        device = directory.resolve("disk 1").resolve("device");
        unmounted = directory.resolve("the disk");
        try (OpenDevices opened = open()) {
            first = opened.offered().getFirst().id();
        }
    }

    private OpenDevices open() {
        return new OpenDevices(
                List.of(new DeviceConfig(device, () -> free, Optional.empty())),
                new DeviceOpener(CLUSTER, LogOptions.DEFAULT.withMapBytes(1 << 20), 0),
                new KnownDevices(directory),
                OpenDevices.OPEN_TIMEOUT);
    }

    private void unmount() throws IOException {
        Files.move(device.getParent(), unmounted);
        Path file = directory.resolve("devices.properties");
        String mount = KnownDevices.mountPoint(directory).toString();
        String text = Files.readString(file);
        assertTrue(text.contains(first + " " + mount + "\n"), text);
        Files.writeString(
                file, text.replace(first + " " + mount, first + " " + device.getParent()));
        Files.createDirectory(device.getParent());
    }

    @Test
    void isNotFormattedBelowItsMountPointAndIsUsedOnceMounted() throws IOException {
        unmount();
        try (OpenDevices opened = open()) {
            assertEquals(List.of(), opened.offered());
            assertEquals(List.of(), opened.openLate(0));
            assertFalse(Files.exists(device), "something was written below the mount point");

            Files.delete(device.getParent());
            Files.move(unmounted, device.getParent());
            assertEquals(first, opened.openLate(0).getFirst().device());
            assertEquals(first, opened.offered().getFirst().id());
            assertEquals(List.of(), opened.openLate(0));
        }
    }

    /** The disk is mounted, but a file is missing for a while. */
    @Test
    void isTriedAgainUntilItOpens() throws IOException {
        unmount();
        try (OpenDevices opened = open()) {
            Path log = unmounted.resolve("device").resolve("log");
            Files.move(log, directory.resolve("log"));
            Files.delete(device.getParent());
            Files.move(unmounted, device.getParent());
            assertEquals(List.of(), opened.openLate(0));
            Files.move(directory.resolve("log"), device.resolve("log"));
            assertEquals(List.of(), opened.openLate(499_999_999));
            assertEquals(first, opened.openLate(1_000_000_000).getFirst().device());
        }
    }

    /** In a container, the directory is a mount point with and without the disk. */
    @Test
    void isMissedInAContainerToo() throws IOException {
        Path file = directory.resolve("devices.properties");
        Properties known = new Properties();
        known.load(new StringReader(Files.readString(file)));
        assertNull(known.setProperty("apart:" + device, ""), "it is on this file system");
        StringWriter text = new StringWriter();
        known.store(text, null);
        Files.writeString(file, text.toString());
        Files.move(device, unmounted);
        Files.createDirectory(device);
        try (OpenDevices opened = open()) {
            assertEquals(List.of(), opened.offered());
            Files.delete(device);
            Files.move(unmounted, device);
            assertEquals(first, opened.openLate(0).getFirst().device());
        }
    }

    @Test
    void isKnownToHaveHadADiskOfItsOwn() throws IOException {
        Path memory = Path.of("/dev/shm");
        assumeTrue(
                Files.isWritable(memory)
                        && !KnownDevices.mountPoint(memory)
                                .equals(KnownDevices.mountPoint(directory)));
        new KnownDevices(directory).opened(memory, first);
        Properties known = new Properties();
        known.load(new StringReader(Files.readString(directory.resolve("devices.properties"))));
        assertEquals("", known.getProperty("apart:/dev/shm"));
    }

    /** A disk of another server must be refused, or its mirrors would be dropped. */
    @Test
    void isLeftAloneIfTheClusterHasItOnAnotherServer() throws IOException {
        unmount();
        List<LogStore> taken = new ArrayList<>();
        AtomicInteger asked = new AtomicInteger();
        try (OpenDevices opened = open()) {
            Files.delete(device.getParent());
            Files.move(unmounted, device.getParent());
            LateDevices late =
                    new LateDevices(
                            opened,
                            offered -> {
                                assertEquals(first, offered.getFirst().id());
                                if (asked.getAndIncrement() == 0) {
                                    throw new StorageException(ErrorCode.INVALID, "not yours");
                                }
                            },
                            taken::add,
                            _ -> {});
            late.poll();
            assertEquals(List.of(), taken);
            assertEquals(List.of(), opened.offered());
            assertEquals(List.of(), opened.stores());
            assertEquals(first, DeviceFormat.identity(device).orElseThrow(), "it is closed");

            long later = System.nanoTime() + Duration.ofSeconds(2).toNanos();
            assertEquals(first, opened.openLate(later).getFirst().device(), "tried again");
        }
    }

    /** Simulates a hung disk: the first file that is opened is a pipe without a writer. */
    @Test
    void thatDoesNotOpenKeepsNoOtherAway() throws Exception {
        Path hanging = Files.createDirectory(directory.resolve("hanging"));
        Path good = directory.resolve("good");
        assertEquals(
                0, new ProcessBuilder("mkfifo", hanging + "/lock").start().waitFor(), "mkfifo");
        List<DeviceConfig> both =
                List.of(
                        new DeviceConfig(hanging, () -> free, Optional.empty()),
                        new DeviceConfig(good, () -> free, Optional.empty()));
        KnownDevices known = new KnownDevices(directory);
        try (OpenDevices opened =
                new OpenDevices(
                        both,
                        new DeviceOpener(CLUSTER, LogOptions.DEFAULT.withMapBytes(1 << 20), 0),
                        known,
                        Duration.ofSeconds(1))) {
            assertEquals(1, opened.offered().size());
            assertEquals(good.toString(), opened.offered().getFirst().path());
        } finally {
            // Opening both ends of the pipe unblocks the thread that is opening the device.
            try (FileChannel _ =
                    FileChannel.open(
                            hanging.resolve("lock"),
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE)) {
                for (Thread thread : Thread.getAllStackTraces().keySet()) {
                    if (thread.getName().equals("open-" + hanging)) {
                        thread.join();
                    }
                }
            }
        }
    }

    @Test
    void isFormattedOnceItIsGivenUp() throws IOException {
        unmount();
        try (OpenDevices opened = open()) {
            DeviceFormat.replace(device);
            free = ByteSize.parse("128MiB");
            assertNotEquals(first, opened.openLate(0).getFirst().device());
            assertEquals(128 << 20, opened.offered().getFirst().capacityBytes());
        }
        try (OpenDevices opened = open()) {
            assertNotEquals(first, opened.offered().getFirst().id());
        }
    }

    /** A record made while the disk was not mounted must not keep the real device out. */
    @Test
    void isNotMissingWhereADeviceIs() throws IOException {
        Path file = directory.resolve("devices.properties");
        String other = new DeviceId(new UUID(7, 7)) + " /elsewhere";
        String mount = KnownDevices.mountPoint(directory).toString();
        String text = Files.readString(file);
        assertTrue(text.contains(first + " " + mount), text);
        Files.writeString(file, text.replace(first + " " + mount, other));
        try (OpenDevices opened = open()) {
            assertEquals(first, opened.offered().getFirst().id());
        }
    }

    /**
     * The way to replace a disk: its directory, or a new disk at the same mount point, is empty.
     */
    @Test
    void anEmptiedDirectoryOnTheSameFileSystemIsANewDevice() throws IOException {
        FileTree.delete(device);
        try (OpenDevices opened = open()) {
            assertNotEquals(first, opened.offered().getFirst().id());
        }
    }

    @Test
    void thePlaceOfAFileSystemIsFoundForWhatIsNotThereYet() throws IOException {
        assertEquals(Path.of("/proc"), KnownDevices.mountPoint(Path.of("/proc/none/such")));
        assertEquals(Path.of("/"), KnownDevices.mountPoint(Path.of("/")));
    }

    @Test
    void onlyADirectoryWithADeviceIsClosedToOtherUsers() throws IOException {
        Path foreign = Files.createDirectory(directory.resolve("srv"));
        Files.createFile(foreign.resolve("index.html"));
        Set<PosixFilePermission> open = PosixFilePermissions.fromString("rwxr-xr-x");
        Files.setPosixFilePermissions(foreign, open);
        Files.setPosixFilePermissions(device, open);

        DeviceFormat.replace(foreign);
        assertThrows(
                StorageException.class, () -> LogStore.open(foreign, CLUSTER, LogOptions.DEFAULT));
        open().close();

        assertEquals(open, Files.getPosixFilePermissions(foreign));
        assertFalse(PrivateFiles.isOpen(device));
    }
}
