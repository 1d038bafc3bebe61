package io.ashlar.ops.daemon;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What every long-lived process does once its part serves: say so, and wait for its end. */
public final class Daemon {

    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    private Daemon() {}

    /**
     * Announces that {@code part} serves, and returns when the process has been told to end
     * (SIGTERM, SIGINT), or the thread is interrupted, and the part is closed.
     *
     * @param name of the part, for the log
     * @param readyFile written, with the process id, when the part serves
     * @throws StorageException {@code IO} if the ready file cannot be written; the part is closed
     */
    public static void serve(String name, Optional<Path> readyFile, AutoCloseable part) {
        serve(name, readyFile, part, () -> {});
    }

    /** The same, and does {@code afterwards} what nobody has to wait for. */
    static void serve(
            String name, Optional<Path> readyFile, AutoCloseable part, Runnable afterwards) {
        CountDownLatch closed = new CountDownLatch(1);
        Runnable closing = () -> close(name, part, closed);
        Thread hook = new Thread(closing, "shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            readyFile.ifPresent(Daemon::announce);
            ServiceManager.ready();
            LOG.info("{} serves", name);
            afterwards.run();
            closed.await();
        } catch (StorageException e) {
            instead(hook, closing);
            throw e;
        } catch (InterruptedException e) {
            instead(hook, closing);
            Thread.currentThread().interrupt();
        }
    }

    private static void instead(Thread hook, Runnable closing) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return; // the process is ending, and the hook runs
        }
        closing.run();
    }

    private static void announce(Path file) {
        Path written = Path.of(file + ".new");
        try {
            Files.writeString(written, ProcessHandle.current().pid() + "\n");
            // Whoever waits for the file must not find it empty.
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO, "cannot write the ready file " + file + ": " + Reason.of(e), e);
        }
    }

    private static void close(String name, AutoCloseable part, CountDownLatch closed) {
        try {
            part.close();
            LOG.info("{} stopped", name);
        } catch (Exception e) {
            LOG.error("{} did not stop cleanly", name, e);
        } finally {
            closed.countDown();
        }
    }
}
