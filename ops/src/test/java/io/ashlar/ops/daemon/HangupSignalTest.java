package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ashlar.common.config.Reloadable;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Sends SIGHUP to the test process, which would terminate without the handler. */
class HangupSignalTest {

    @Test
    void reloadsEachFileEvenIfAnotherIsInvalid() throws Exception {
        assumeFalse(isIgnored(), "started by nohup: the JVM leaves the signal ignored");
        CountDownLatch read = new CountDownLatch(2);
        Reloadable wrong =
                () -> {
                    read.countDown();
                    throw new StorageException(ErrorCode.INVALID, "line 1 is wrong");
                };
        Reloadable right =
                () -> {
                    read.countDown();
                    return "all of it";
                };

        HangupSignal.reads(List.of(wrong, right));
        Process kill =
                new ProcessBuilder("kill", "-HUP", String.valueOf(ProcessHandle.current().pid()))
                        .inheritIO()
                        .start();

        assertTrue(read.await(1, TimeUnit.MINUTES));
        assertTrue(kill.waitFor() == 0);
    }

    @Test
    void aSlowReloadEndsBeforeTheNextBegins() throws InterruptedException {
        List<String> loaded = new CopyOnWriteArrayList<>();
        Reloadable newer =
                () -> {
                    loaded.add("newer");
                    return "newer";
                };
        Thread second = new Thread(() -> HangupSignal.readAgain(List.of(newer)));
        Reloadable older =
                () -> {
                    second.start();
                    while (second.isAlive() && second.getState() != Thread.State.BLOCKED) {
                        Thread.onSpinWait();
                    }
                    loaded.add("older");
                    return "older";
                };

        HangupSignal.readAgain(List.of(older));
        second.join();

        assertEquals(List.of("older", "newer"), loaded);
    }

    private static boolean isIgnored() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("SigIgn:"))
                .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 1) == 1);
    }
}
