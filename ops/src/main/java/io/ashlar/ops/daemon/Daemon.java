package io.ashlar.ops.daemon;

import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a daemon's life cycle after start-up: it announces that the daemon is ready, waits for a
 * termination signal, and shuts the daemon down.
 */
public final class Daemon {

    private static final Logger LOG = LoggerFactory.getLogger(Daemon.class);

    private Daemon() {}

    /**
     * Announces that {@code part} is ready, and blocks until SIGTERM, SIGINT or an interrupt. The
     * part is closed before this returns.
     *
     * @param name the part's name in the log
     * @param readyFile a file to write the process id to
     * @throws StorageException {@code IO} if the ready file cannot be written; the part is closed
     */
    public static void serve(String name, Optional<Path> readyFile, AutoCloseable part) {
        serve(name, readyFile, part, Lifecycle.OWN_PROCESS, () -> {});
    }

    /**
     * Like the public {@code serve}, but also runs {@code afterwards} once readiness is announced.
     * That is for work that must not delay the announcement.
     */
    static void serve(
            String name,
            Optional<Path> readyFile,
            AutoCloseable part,
            Lifecycle lifecycle,
            Runnable afterwards) {
        CountDownLatch closed = new CountDownLatch(1);
        Runnable closing = () -> close(name, part, closed);
        Thread hook = new Thread(closing, "shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            readyFile.ifPresent(Daemon::announce);
            lifecycle.ready();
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
            return; // the JVM is shutting down and runs the hook
        }
        closing.run();
    }

    private static void announce(Path file) {
        Path written = Path.of(file + ".new");
        try {
            Files.writeString(written, ProcessHandle.current().pid() + "\n");
            // Rename atomically, so that a process waiting for the file never sees it empty.
            Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw StorageException.io("cannot write the ready file " + file, e);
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
