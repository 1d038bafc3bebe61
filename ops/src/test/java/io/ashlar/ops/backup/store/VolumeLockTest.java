package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VolumeLockTest {

    @TempDir private Path directory;

    @Test
    void isRenewedAgainAfterTheStoreFailedOnce() throws InterruptedException {
        CountDownLatch attempts = new CountDownLatch(2);
        Thread taker = Thread.currentThread();
        ObjectStore objects =
                new ForwardingStore(new DirectoryStore(directory)) {
                    @Override
                    public void write(String name, byte[] bytes) {
                        if (!Thread.currentThread().equals(taker)) {
                            attempts.countDown();
                            if (attempts.getCount() > 0) {
                                throw new StorageException(
                                        ErrorCode.UNAVAILABLE, "away for a moment");
                            }
                        }
                        super.write(name, bytes);
                    }
                };
        VolumeStore store =
                new VolumeStore(
                        objects,
                        "db",
                        Optional.empty(),
                        new PlainCompression(),
                        Environment.system());
        try (VolumeLock lock = VolumeLock.take(store, Duration.ofMillis(10))) {
            assertTrue(attempts.await(1, TimeUnit.MINUTES), "no second attempt");
            lock.check();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void isReleasedIfTheCommandIsCancelledDuringTheRelease(int interruptedDelete) {
        AtomicInteger deletes = new AtomicInteger();
        ObjectStore objects =
                new ForwardingStore(new DirectoryStore(directory)) {
                    @Override
                    public void delete(String name) {
                        if (deletes.incrementAndGet() == interruptedDelete) {
                            Thread.currentThread().interrupt();
                            throw new StorageException(ErrorCode.UNAVAILABLE, "interrupted");
                        }
                        super.delete(name);
                    }
                };

        VolumeLock.take(
                        new VolumeStore(
                                objects,
                                "db",
                                Optional.empty(),
                                new PlainCompression(),
                                Environment.system()))
                .close();

        assertTrue(Thread.interrupted());
        assertEquals(List.of(), objects.list(""));
    }

    /** Another process, which is told to end while it has the lock. */
    static final class Holder {

        private Holder() {}

        public static void main(String[] args) {
            DirectoryStore objects = new DirectoryStore(Path.of(args[0]));
            VolumeStore store =
                    new VolumeStore(
                            objects,
                            "db",
                            Optional.empty(),
                            new PlainCompression(),
                            Environment.system());
            try (VolumeLock lock = VolumeLock.take(store)) {
                lock.check();
                System.out.println("taken");
                while (true) {
                    LockSupport.park();
                }
            }
        }
    }

    private static void awaitTaken(BufferedReader said) throws IOException {
        String line = said.readLine();
        while (line != null && !line.equals("taken")) {
            line = said.readLine(); // what the log says of itself
        }
        assertEquals("taken", line);
    }

    @Test
    void ofAKilledProcessOnThisMachineIsTakenOverAtOnce() throws IOException, InterruptedException {
        VolumeStore store =
                new VolumeStore(
                        new DirectoryStore(directory),
                        "db",
                        Optional.empty(),
                        new PlainCompression(),
                        Environment.system());
        Process holder = start("unlimited", Holder.class);
        try (BufferedReader said = holder.inputReader()) {
            awaitTaken(said);
            assertHeld(store);
        } finally {
            holder.destroyForcibly().waitFor();
        }
        VolumeLock.take(store).close();
        assertEquals(List.of(), store.objects().list("db/"));
    }

    private static void assertHeld(VolumeStore store) {
        assertFails(ErrorCode.HELD, () -> VolumeLock.take(store));
    }

    private static VolumeStore as(LockOwner owner, MemoryStore objects, InstantSource clock) {
        return new VolumeStore(
                objects,
                "db",
                Optional.empty(),
                new PlainCompression(),
                new Environment(
                        1, InlineExecutor::new, clock, owner, _ -> {}, "", Optional.empty()));
    }

    @Test
    void expiresByTheStoresClockAndItsHolderNotices() {
        MemoryStore objects = new MemoryStore();
        VolumeStore fastClock =
                as(
                        ModelBackups.ANONYMOUS,
                        objects,
                        InstantSource.offset(objects, Duration.ofHours(5)));
        try (VolumeLock first = VolumeLock.take(as(ModelBackups.ANONYMOUS, objects, objects))) {
            objects.advance(Duration.ofMinutes(14));
            assertHeld(fastClock);
            first.check();
            objects.advance(Duration.ofMinutes(2));
            VolumeLock.take(fastClock).close();
            assertFails(ErrorCode.CONFLICT, first::check);
        }
    }

    @Test
    void ofAJobPassesToItsNextRunnerButNotBack() {
        MemoryStore objects = new MemoryStore();
        VolumeStore deposed = as(ModelBackups.ANONYMOUS.forJob("nightly", 1), objects, objects);
        try (VolumeLock first = VolumeLock.take(deposed)) {
            assertHeld(as(ModelBackups.ANONYMOUS.forJob("hourly", 2), objects, objects));
            try (VolumeLock second =
                    VolumeLock.take(
                            as(ModelBackups.ANONYMOUS.forJob("nightly", 2), objects, objects))) {
                assertThrows(StorageException.class, first::check);
                assertHeld(deposed);
                second.check();
            }
        }
    }

    @Test
    void ofAnEarlierReleaseIsRespected() {
        MemoryStore objects = new MemoryStore();
        objects.write("db/lock", new byte[36]);
        VolumeStore store = as(ModelBackups.ANONYMOUS, objects, objects);
        assertHeld(store);
        assertEquals(List.of("db/lock"), objects.names(""));
        objects.advance(Duration.ofMinutes(15));
        VolumeLock.take(store).close();
    }

    @Test
    void isRefusedToAClockThatIsYearsOff() {
        MemoryStore objects = new MemoryStore();
        VolumeStore store =
                as(
                        ModelBackups.ANONYMOUS,
                        objects,
                        InstantSource.offset(objects, Duration.ofDays(2000)));
        assertFails("clock says 2031", () -> VolumeLock.take(store));
        assertEquals(List.of(), objects.names(""));
    }

    @Test
    void isReleasedIfTheProcessIsToldToEnd() throws IOException, InterruptedException {
        Process holder = start("unlimited", Holder.class);
        try (BufferedReader said = holder.inputReader()) {
            awaitTaken(said);
            assertTrue(Files.exists(directory.resolve("db/lock")));
            holder.toHandle().destroy(); // that of a Process would close what it prints to
            assertTrue(holder.waitFor(1, TimeUnit.MINUTES));
            assertFalse(Files.exists(directory.resolve("db/lock")));
        } finally {
            holder.destroyForcibly();
        }
    }

    private Process start(String fileSizes, Class<?> program) throws IOException {
        return new ProcessBuilder(
                        "bash",
                        "-c",
                        "ulimit -f " + fileSizes + " && exec \"$@\"",
                        "bash",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        program.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .start();
    }

    /** Another process, which may write no byte to a file. */
    static final class Taker {

        private Taker() {}

        public static void main(String[] args) {
            new DirectoryStore(Path.of(args[0])).write("db/lock", new byte[36]);
        }
    }

    @Test
    void doesNotStayIfItCannotBeWritten() throws IOException, InterruptedException {
        Process taker = start("0", Taker.class);
        String said = String.join("\n", taker.inputReader().readAllLines());
        assertNotEquals(0, taker.waitFor());
        assertTrue(said.contains("the store " + directory + " fails"), said);
        try (Stream<Path> left = Files.list(directory.resolve("db"))) {
            assertEquals(List.of(), left.toList());
        }
    }
}
