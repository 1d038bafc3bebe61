package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.volume.VolumeReport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Checks that invalid requests get a clear error and do not crash the daemons. */
@Tag("long")
class BadInputIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static LocalCluster cluster;
    private static JsonNode started;

    @BeforeAll
    static void startCluster() {
        Program.require("nbdinfo", "libnbd-bin");
        Program.require("qemu-io", "qemu-utils");
        cluster = LocalCluster.startPlain("bad-input");
        started = cluster.env().get("pids");
        cluster.createVolume("good", "16MiB");
    }

    @AfterAll
    static void stopCluster() {
        cluster.close();
    }

    /** Checks that all processes still run and that a valid client is served. */
    @AfterEach
    void everythingServes() {
        assertEquals(started, cluster.env().get("pids"));
        String info = Program.run(LIMIT, "nbdinfo", "--size", cluster.uri("server-1", "good"));
        assertEquals(16L << 20, Long.parseLong(info.strip()));
    }

    @Test
    void namesAnUnknownExport() {
        String answer = Program.runToFailure(LIMIT, "nbdinfo", cluster.uri("server-2", "nothing"));

        assertTrue(answer.contains("nothing"), answer);
    }

    @Test
    void refusesVolumesThatCannotBe() {
        refused("0", "volume", "create", "bad", "--size", "0");
        refused("512", "volume", "create", "bad", "--size", "1000");
        refused("bad", "volume", "create", "bad", "--size", "4000PiB");
        refused("good", "volume", "create", "good", "--size", "1GiB");
        refused("4", "volume", "create", "bad", "--size", "1GiB", "--mirrors", "4");
        refused("absent", "volume", "delete", "absent");
    }

    /** Expects one error line that contains {@code thing}. A daemon's log lines may precede it. */
    private static void refused(String thing, String... words) {
        boolean daemon = words[0].equals("server");
        String answer = daemon ? cluster.launcherFails(words) : cluster.ashlarFails(words);

        List<String> errors = answer.lines().filter(line -> line.startsWith("ashlar: ")).toList();
        assertEquals(List.of(answer.lines().toList().getLast()), errors, answer);
        assertTrue(errors.getFirst().contains(thing), answer);
    }

    @Test
    void refusesToStartOnAPortInUse(@TempDir Path scratch) {
        String taken = URI.create(cluster.uri("server-1", "x")).getAuthority();

        refused(
                taken,
                "server",
                "--name",
                "another",
                "--dir",
                scratch.toString(),
                "--device",
                scratch.resolve("device") + "=256MiB",
                "--peer",
                "127.0.0.1:0",
                "--nbd",
                taken);
    }

    /**
     * A missing Java module breaks start-up. Threads already started must not keep the JVM alive.
     */
    @Test
    void aDaemonThatBreaksAtItsStartEnds(@TempDir Path scratch) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        String answer =
                Program.runToFailure(
                        LIMIT,
                        "env",
                        "ASHLAR_JAVA_OPTS=--limit-modules=java.management,java.naming,java.sql,jdk.management,jdk.unsupported",
                        "bin/ashlar",
                        "metadata",
                        "--id=m1",
                        "--peers=m1@127.0.0.1:" + port,
                        "--dir=" + scratch,
                        "--metrics=127.0.0.1:0");

        assertTrue(answer.contains("internal error, please report it"), answer);
    }

    @Test
    void refusesADeviceOfAnotherCluster(@TempDir Path scratch) {
        String foreign = scratch.resolve("home").toString();
        try (LocalCluster other = LocalCluster.startPlain("bad-input-other", "--servers=1")) {
            String[] daemon = {
                "server",
                "--name",
                "wanderer",
                "--dir",
                foreign,
                "--peer",
                "127.0.0.1:0",
                "--nbd",
                "127.0.0.1:0",
                "--ready-file",
                scratch.resolve("ready").toString()
            };
            try (Program serving = other.daemon(daemon)) {
                Await.until(
                        "the server of the other cluster serves",
                        LIMIT,
                        () -> scratch.resolve("ready").toFile().exists(),
                        exists -> exists || !serving.running());
            }
            refused("cluster", daemon);
        }
    }

    @Test
    void survivesGarbageOnItsPorts() throws IOException {
        URI nbd = URI.create(cluster.uri("server-1", "x"));
        for (int port : List.of(nbd.getPort(), nbd.getPort() - 100)) {
            try (Socket socket = new Socket(nbd.getHost(), port)) {
                socket.setSoTimeout((int) LIMIT.toMillis());
                OutputStream out = socket.getOutputStream();
                out.write(
                        "GET / HTTP/1.1\r\nHost: x\r\n\r\n"
                                .repeat(100)
                                .getBytes(StandardCharsets.US_ASCII));
                out.flush();
                drain(socket.getInputStream());
            }
        }
    }

    private static void drain(InputStream in) {
        try {
            in.readAllBytes();
        } catch (IOException reset) {
            // The daemon closed the connection with our data unread. The reset counts as a close.
            assertTrue(reset.toString().contains("reset"), reset.toString());
        }
    }

    @Test
    void aFullDeviceRefusesWritesAndKeepsWhatItHas() {
        try (LocalCluster small =
                LocalCluster.startPlain(
                        "full-device", "--servers=1", "--device-bytes=" + (256 << 20))) {
            small.createVolume("big", "1GiB", "--mirrors", "1");
            String uri = small.uri("server-1", "big");
            Clients.qemuIo(LIMIT, uri, "write -P 7 0 1M", "flush");

            String answer =
                    Program.runToFailure(
                            LIMIT, "qemu-io", "-f", "raw", "-c", "write -P 8 1M 600M", uri);

            assertTrue(answer.contains("No space left on device"), answer);
            Clients.qemuIo(LIMIT, uri, "read -P 7 0 1M");
            VolumeReport volume = small.volume("big");
            assertTrue(volume.mirrors().getFirst().inSync(), volume.toString());
            small.ashlar("volume", "delete", "big");
        }
    }
}
