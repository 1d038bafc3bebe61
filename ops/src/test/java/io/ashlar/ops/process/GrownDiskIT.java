package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Grows the disk of a running virtual machine with the procedure in use/clients.md. */
@ExtendWith(OnSharedCluster.Plain.class)
@Tag("long")
class GrownDiskIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final long MIB = 1L << 20;

    /** A client of QEMU's monitor (QMP), which sends one response to each command. */
    private static final class Monitor implements AutoCloseable {

        private final SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        private final BufferedReader in;

        Monitor(Path socket) throws IOException {
            channel.connect(UnixDomainSocketAddress.of(socket));
            in = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
            in.readLine(); // the greeting
            say("{\"execute\": \"qmp_capabilities\"}");
        }

        JsonNode say(String command) throws IOException {
            channel.write(StandardCharsets.UTF_8.encode(command + "\n"));
            while (true) {
                JsonNode said = LocalCluster.json(Optional.ofNullable(in.readLine()).orElseThrow());
                if (!said.has("event")) {
                    return said;
                }
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }

    @Test
    void aMachineThatRunsSeesItsLargerDisk(LocalCluster cluster, @TempDir Path scratch)
            throws Exception {
        Program.require("qemu-system-x86_64", "qemu-system-x86");
        Path socket = scratch.resolve("monitor");
        cluster.createVolume("disk", "64MiB");
        URI server = URI.create(cluster.uri("server-2", "disk"));
        try (Program machine = Program.start(machine(server, socket))) {
            Await.until("the monitor is there", LIMIT, () -> Files.exists(socket));
            try (Monitor monitor = new Monitor(socket)) {
                read(monitor);
                cluster.ashlar("volume", "grow", "disk", "--size", "96MiB", "--reconnect");
                long begun = System.nanoTime();
                read(monitor);
                System.out.printf(
                        "the guest's first request after --reconnect took %.2f s%n",
                        (System.nanoTime() - begun) / 1e9);

                JsonNode resized =
                        monitor.say(
                                "{\"execute\": \"block_resize\", \"arguments\":"
                                        + " {\"node-name\": \"disk\", \"size\": "
                                        + 96 * MIB
                                        + "}}");
                assertTrue(resized.has("return"), resized::toString);
                JsonNode disk = monitor.say("{\"execute\": \"query-block\"}").get("return").get(0);
                assertEquals(96 * MIB, disk.findValue("virtual-size").asLong());
            }
            assertTrue(machine.running(), machine::output);
        }
    }

    private static List<String> machine(URI server, Path monitor) {
        return List.of(
                "qemu-system-x86_64",
                "-display",
                "none",
                "-S",
                "-nodefaults",
                "-m",
                "64",
                "-qmp",
                "unix:" + monitor + ",server=on,wait=off",
                "-blockdev",
                "driver=nbd,node-name=disk,export=disk,server.type=inet,server.host=%s,server.port=%d,server.keep-alive=on,reconnect-delay=60,open-timeout=60,discard=unmap"
                        .formatted(server.getHost(), server.getPort()),
                "-device",
                "virtio-blk-pci,drive=disk");
    }

    /** Reads a block as the guest would, which makes QEMU reconnect. */
    private static void read(Monitor monitor) throws IOException {
        JsonNode answer =
                monitor.say(
                        "{\"execute\": \"human-monitor-command\", \"arguments\":"
                                + " {\"command-line\": \"qemu-io disk \\\"read 0 4096\\\"\"}}");
        assertTrue(answer.has("return"), answer::toString);
    }
}
