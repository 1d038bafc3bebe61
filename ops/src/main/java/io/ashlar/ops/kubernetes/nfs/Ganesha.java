package io.ashlar.ops.kubernetes.nfs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.tool.Tool;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A process of NFS-Ganesha. It reports its progress only in its log, which this reads and repeats.
 */
final class Ganesha implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Ganesha.class);

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String STARTED = "NFS SERVER INITIALIZED";
    private static final String RELOADED = "Reread exports complete";

    /** The image builds it from {@code ashlar_share.c}. */
    private static final String LIBRARY = "libashlar_share.so";

    /**
     * Ganesha goes on without an export that it cannot create or update, and without the library.
     */
    private static final Pattern FAILED =
            Pattern.compile(":(CONFIG|EXPORT) :(CRIT|MAJ) :| :FATAL :|cannot be preloaded");

    private static final String EXITED = "it has exited";

    private final Process process;
    private final BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();

    /** Whether the program is Debian 12's version 4, and not the later one of the image. */
    static boolean isVersion4() {
        return new Tool("ganesha.nfsd", "nfs-ganesha-vfs").run("-v").contains("Release = V4.");
    }

    /** Starts the process. */
    Ganesha(Path config, ShareLayout layout) {
        try {
            ProcessBuilder builder =
                    new ProcessBuilder(
                                    "ganesha.nfsd",
                                    "-F",
                                    "-L",
                                    "STDOUT",
                                    "-f",
                                    config.toString(),
                                    "-p",
                                    config + ".pid")
                            .directory(layout.home().toFile())
                            .redirectErrorStream(true);
            builder.environment().put("LD_PRELOAD", LIBRARY);
            // File handles contain the file system's UUID. libblkid's cache may still have that of
            // another volume that was attached under the same device name.
            builder.environment().put("BLKID_FILE", "/dev/null");
            process = builder.start();
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "ganesha.nfsd cannot be run: install the package nfs-ganesha-vfs",
                    e);
        }
        Thread.ofPlatform().daemon().name("ganesha").start(this::readLog);
    }

    private void readLog() {
        try (BufferedReader log = process.inputReader(UTF_8)) {
            for (String line = log.readLine(); line != null; line = log.readLine()) {
                LOG.info("{}", line.replaceFirst("^.*?\\] ", ""));
                if (line.endsWith(STARTED)
                        || line.endsWith(RELOADED)
                        || FAILED.matcher(line).find()) {
                    outcomes.add(line);
                }
            }
        } catch (IOException e) {
            LOG.debug("Ganesha's log has ended", e);
        }
        outcomes.add(EXITED);
    }

    void awaitStart() throws InterruptedException {
        await(STARTED);
    }

    /** Returns when Ganesha enforces the current content of its configuration file. */
    void reload() throws InterruptedException {
        outcomes.clear();
        new Tool("sh", "dash").run("-c", "kill -HUP " + process.pid());
        await(RELOADED);
    }

    private void await(String expected) throws InterruptedException {
        String outcome = outcomes.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (outcome == null || !outcome.endsWith(expected)) {
            throw failure(outcome == null ? "it does not respond" : outcome);
        }
    }

    /** Waits for this long, and fails if the process has exited. */
    void keepRunning(Duration time) throws InterruptedException {
        if (process.waitFor(time)) {
            throw failure(EXITED + " with code " + process.exitValue());
        }
    }

    private static StorageException failure(String reason) {
        return new StorageException(ErrorCode.IO, "NFS-Ganesha has failed: " + reason);
    }

    /**
     * Kills the process. In an orderly shutdown it would release its clients' locks and remove its
     * export while it still answers them. Clients recover from a crash without an error.
     */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
