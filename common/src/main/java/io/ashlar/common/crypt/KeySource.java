package io.ashlar.common.crypt;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Obtains the text of keys or secrets from a private file, or from a script that prints it. A
 * script can query a key management service, so that the keys are never on disk.
 */
public final class KeySource {

    private static final int MAX_BYTES = 1 << 20;

    private KeySource() {}

    /**
     * Reads the file, or runs it if it begins with {@code #!}.
     *
     * @param timeout the time limit for a script
     * @throws StorageException {@code INVALID}, naming the file
     */
    public static TextFile read(Path path, Duration timeout) {
        TextFile file = TextFile.read(path);
        Set<PosixFilePermission> allowed = permissions(path);
        if (!file.lines().getFirst().startsWith("#!")) {
            if (allowed.contains(PosixFilePermission.OTHERS_READ)) {
                throw invalid(
                        path,
                        "can be read by everybody: 'chmod 600 %s', or for a Kubernetes Secret 'defaultMode: 0440'"
                                .formatted(path));
            }
            return file;
        }
        if (allowed.contains(PosixFilePermission.OTHERS_WRITE) || !Files.isExecutable(path)) {
            throw invalid(
                    path, "cannot be run, or everybody can change it: 'chmod 750 " + path + "'");
        }
        return TextFile.of(path, run(path, timeout));
    }

    private static Set<PosixFilePermission> permissions(Path path) {
        try {
            return Files.getPosixFilePermissions(path);
        } catch (UnsupportedOperationException e) {
            return Set.of(); // the file system has no POSIX permissions
        } catch (IOException e) {
            throw invalid(path, "cannot be read: " + Reason.of(e), e);
        }
    }

    private static byte[] run(Path script, Duration timeout) {
        Process process = start(script);
        FutureTask<byte[]> output = new FutureTask<>(() -> output(script, process));
        Thread.ofPlatform().daemon().name("master-keys").start(output);
        try {
            return output.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw invalid(script, "did not exit within " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof StorageException why
                    ? why
                    : invalid(script, "printed output that cannot be read", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw invalid(script, "was interrupted", e);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static Process start(Path script) {
        try {
            return new ProcessBuilder(script.toAbsolutePath().toString())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
        } catch (IOException e) {
            throw invalid(
                    script,
                    "cannot be run: line 1 must name an interpreter, and end without CR",
                    e);
        }
    }

    private static byte[] output(Path script, Process process)
            throws IOException, InterruptedException {
        process.getOutputStream().close();
        byte[] printed = process.getInputStream().readNBytes(MAX_BYTES + 1);
        if (printed.length > MAX_BYTES) {
            throw invalid(script, "prints more than " + new ByteSize(MAX_BYTES));
        }
        if (process.waitFor() != 0) {
            throw invalid(script, "failed with exit code " + process.exitValue());
        }
        return printed;
    }

    private static StorageException invalid(Path path, String why) {
        return StorageException.invalid(path + " " + why);
    }

    private static StorageException invalid(Path path, String why, Exception cause) {
        return new StorageException(ErrorCode.INVALID, path + " " + why, cause);
    }
}
