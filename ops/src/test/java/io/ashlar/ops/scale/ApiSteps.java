package io.ashlar.ops.scale;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.ops.cluster.Tokens;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/** A benchmark step that measures one instance of the management API. */
record ApiSteps(GroupSteps group) {

    private static final int CALLERS = 64;
    private static final int READS = 2000;

    /** Creates volumes through the API under a quota, and then times reads. */
    void run(int volumes) throws IOException {
        String prefix = "api-" + Long.toHexString(System.nanoTime()) + "-";
        String secret = UUID.randomUUID().toString();
        group.client()
                .submit(
                        new Command.CreateToken(
                                prefix + "tenant",
                                Tokens.hash(secret),
                                Role.VOLUMES,
                                prefix,
                                new Quota(0, volumes),
                                Duration.ofHours(1),
                                StorageQuota.NONE),
                        Answer.Tokens.class);
        Path log = group.processes().directory().resolve("api.log");
        Path launcher = Path.of(group.processes().script()).resolveSibling("bin/ashlar");
        Process api =
                new ProcessBuilder(
                                launcher.toString(),
                                "--metadata",
                                group.processes().group(),
                                "api",
                                "--listen",
                                "127.0.0.1:0")
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            Timing.until(() -> !Processes.lines(log, "serves").isEmpty());
            int port =
                    Integer.parseInt(
                            Processes.lines(log, "serves")
                                    .getFirst()
                                    .replaceFirst(".*:(\\d+) serves.*", "$1"));
            create(port, secret, prefix, volumes);
            System.out.printf(
                    "  api        %.1f s of CPU%n",
                    api.info().totalCpuDuration().orElseThrow().toMillis() / 1e3);
            try (Connection connection = new Connection(port, secret)) {
                Random random = new Random(1);
                read(
                        connection,
                        "a volume",
                        () -> "/v1/volumes/" + prefix + random.nextInt(volumes));
                read(
                        connection,
                        "its snapshots",
                        () -> "/v1/volumes/" + prefix + random.nextInt(volumes) + "/snapshots");
                read(
                        connection,
                        "100 volumes",
                        () -> "/v1/volumes?prefix=" + prefix + (1 + random.nextInt(9)));
                read(connection, "the cluster", () -> "/v1/cluster");
                read(connection, "the token", () -> "/v1/token");
                read(connection, "100 events", () -> "/v1/events");
            }
            System.out.printf(
                    "  api        at most %d MiB%n",
                    Processes.status(api.toHandle(), "VmHWM") >> 10);
        } finally {
            api.destroy();
            api.onExit().join();
        }
    }

    private void create(int port, String secret, String prefix, int volumes) {
        AtomicInteger next = new AtomicInteger();
        IntConsumer caller =
                _ -> {
                    try (Connection connection = new Connection(port, secret)) {
                        for (int i = next.getAndIncrement();
                                i < volumes;
                                i = next.getAndIncrement()) {
                            connection.send(
                                    "POST /v1/volumes",
                                    "Idempotency-Key: " + i + "\r\n",
                                    "{\"name\":\"" + prefix + i + "\",\"size\":1048576}");
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                };
        double seconds = group.processes().measure(() -> Timing.atOnce(CALLERS, caller).join());
        System.out.printf("  %.0f creations a second%n", volumes / seconds);
    }

    private static void read(Connection connection, String what, Supplier<String> path)
            throws IOException {
        double[] millis = new double[READS];
        for (int i = 0; i < READS; i++) {
            long start = System.nanoTime();
            connection.send("GET " + path.get(), "", "");
            millis[i] = Timing.since(start) * 1e3;
        }
        Arrays.sort(millis);
        System.out.printf(
                "  %-14s median %.1f ms, p99 %.1f ms%n",
                what, millis[READS / 2], millis[READS * 99 / 100]);
    }

    /** A minimal HTTP client, because the JDK's takes more CPU than the server that is measured. */
    private static final class Connection implements Closeable {
        private final Socket socket;
        private final BufferedReader in;
        private final String secret;

        Connection(int port, String secret) throws IOException {
            this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
            this.in =
                    new BufferedReader(
                            new InputStreamReader(
                                    socket.getInputStream(), StandardCharsets.ISO_8859_1));
            this.secret = secret;
        }

        void send(String target, String headers, String body) throws IOException {
            String request =
                    target
                            + " HTTP/1.1\r\nAuthorization: Bearer "
                            + secret
                            + "\r\n"
                            + headers
                            + "Content-Length: "
                            + body.length()
                            + "\r\n\r\n"
                            + body;
            socket.getOutputStream().write(request.getBytes(UTF_8));
            String status = in.readLine();
            long length = 0;
            for (String line = in.readLine(); !line.isEmpty(); line = in.readLine()) {
                if (line.startsWith("content-length: ")) {
                    length = Long.parseLong(line.substring(line.indexOf(' ') + 1));
                }
            }
            if (in.skip(length) != length || !status.startsWith("HTTP/1.1 2")) {
                throw new IOException(target + ": " + status);
            }
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
