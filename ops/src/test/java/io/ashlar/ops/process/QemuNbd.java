package io.ashlar.ops.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Serves an image file read-only, until it is closed. */
final class QemuNbd implements AutoCloseable {
    private final String address;
    private final Program server;

    QemuNbd(Path file, String format, Path socket) throws IOException {
        Files.deleteIfExists(socket);
        address = "nbd+unix:///?socket=" + socket;
        server = start(file, "--format=" + format, "--socket=" + socket);
    }

    /** Serves a raw image over TLS, and requires a client certificate. */
    QemuNbd(Path file, Path certificates) throws IOException {
        int port = LocalCluster.freePort();
        address = "nbds://127.0.0.1:" + port;
        server =
                start(
                        file,
                        "--format=raw",
                        "--bind=127.0.0.1",
                        "--port=" + port,
                        "--object=tls-creds-x509,id=tls,endpoint=server,dir=" + certificates,
                        "--tls-creds=tls");
    }

    private static Program start(Path file, String... options) throws IOException {
        Path listening = Path.of(file + ".pid");
        Files.deleteIfExists(listening);
        List<String> words =
                new ArrayList<>(List.of("qemu-nbd", "--read-only", "--persistent", "--shared=4"));
        words.addAll(List.of(options));
        words.addAll(List.of("--pid-file=" + listening, file.toString()));
        Program server = Program.start(words);
        Await.until("qemu-nbd listens", Duration.ofMinutes(1), () -> Files.exists(listening));
        return server;
    }

    String address() {
        return address;
    }

    @Override
    public void close() {
        server.close();
    }
}
