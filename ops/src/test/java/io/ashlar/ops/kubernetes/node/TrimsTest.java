package io.ashlar.ops.kubernetes.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TrimsTest {

    private static final MountTable MOUNTS =
            MountTable.parse(
                    List.of(
                            "1 0 8:1 / / rw - ext4 /dev/root rw",
                            "2 1 43:0 / /pod/a ro - ext4 /dev/a rw",
                            "3 1 43:0 / /stage/a rw - ext4 /dev/a rw",
                            "4 1 43:1 / /stage/readonly ro - ext4 /dev/readonly ro",
                            "5 1 0:5 /raw /pod/raw rw - devtmpfs udev rw",
                            "6 1 43:2 / /mounted/by/the/pod rw - ext4 /dev/raw rw",
                            "7 1 43:3 / /stage/covered rw - ext4 /dev/covered rw",
                            "8 7 0:9 / /stage/covered rw - tmpfs none rw",
                            "9 1 43:4 / /stage/b rw - xfs /dev/b rw"));

    private final List<String> trimmed = new ArrayList<>();
    private final List<Path> unmountedLazily = new ArrayList<>();

    private Trims trims(Trims.Starter starter, Duration exit) {
        return new Trims(
                new Trims.Host(
                        () -> List.of("a", "readonly", "raw", "covered", "unmounted", "b"),
                        volume -> Optional.of(Path.of("/dev", volume)),
                        () -> MOUNTS,
                        at -> {
                            trimmed.add(at.toString());
                            return starter.start(at);
                        },
                        unmountedLazily::add),
                new Trims.Timeouts(Duration.ZERO, exit));
    }

    /** A process that is blocked in the kernel, and so survives being killed. */
    private static final class Blocked extends Process {
        @Override
        public OutputStream getOutputStream() {
            return OutputStream.nullOutputStream();
        }

        @Override
        public InputStream getInputStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public InputStream getErrorStream() {
            return InputStream.nullInputStream();
        }

        @Override
        public int waitFor() {
            throw new AssertionError("this would wait for ever");
        }

        @Override
        public int exitValue() {
            throw new IllegalThreadStateException();
        }

        @Override
        public void destroy() {}
    }

    @Test
    void onlyWritableFileSystemsAreTrimmedAndAFailureSkipsOne() throws InterruptedException {
        Trims.Starter failing =
                _ -> {
                    throw new IOException("no fstrim");
                };
        trims(failing, Duration.ZERO).trimAll();
        assertEquals(List.of("/stage/a", "/stage/b"), trimmed);
    }

    @Test
    void aHungTrimBlocksNeitherOtherVolumesNorUnmounting() throws InterruptedException {
        Trims trims = trims(_ -> new Blocked(), Duration.ZERO);
        trims.trimAll();
        trims.trimAll();
        assertEquals(List.of("/stage/a", "/stage/b"), trimmed);
        try (Trims.Pause pause = trims.pause("a")) {
            pause.release(Path.of("/pod/a"));
            pause.release(Path.of("/stage/a"));
        }
        assertEquals(List.of(Path.of("/stage/a")), unmountedLazily);
    }

    @Test
    void aTrimIsKilledBeforeUnmountingAndNotStartedMeanwhile() throws InterruptedException {
        List<Process> processes = new ArrayList<>();
        Trims trims =
                trims(
                        _ -> {
                            processes.add(new ProcessBuilder("sleep", "600").start());
                            return processes.getLast();
                        },
                        Duration.ofMinutes(1));
        try {
            trims.trimAll();
            try (Trims.Pause pause = trims.pause("a")) {
                pause.release(Path.of("/stage/a"));
                assertFalse(processes.getFirst().isAlive());
                assertTrue(processes.getLast().isAlive());
                trims.trimAll();
                assertEquals(2, trimmed.size());
            }
            trims.trimAll();
            assertEquals(List.of("/stage/a", "/stage/b", "/stage/a"), trimmed);
            assertEquals(List.of(), unmountedLazily);
        } finally {
            trims.killAll();
        }
    }

    @Test
    void nodesTrimAtDifferentTimes() {
        Period day = Period.parse("1d");
        assertNotEquals(Trims.times(day, "node-1").next(0), Trims.times(day, "node-2").next(0));
    }
}
