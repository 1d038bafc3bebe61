package io.ashlar.ops.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Serves an image file read-only on a Unix socket, until it is closed. */
final class QemuNbd implements AutoCloseable {
    private final Path socket;
    private final Program server;

    QemuNbd(Path file, String format, Path socket) throws IOException {
        this.socket = socket;
        Files.deleteIfExists(socket);
        server =
                Program.start(
                        List.of(
                                "qemu-nbd",
                                "--read-only",
                                "--persistent",
                                "--shared=4",
                                "--format=" + format,
                                "--socket=" + socket,
                                file.toString()));
        Await.until("qemu-nbd listens", Duration.ofMinutes(1), () -> Files.exists(socket));
    }

    String address() {
        return "nbd+unix:///?socket=" + socket;
    }

    @Override
    public void close() {
        server.close();
    }
}
