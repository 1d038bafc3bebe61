package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.attach.BulkClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Runs common NBD clients against three mirrors in six processes. Data is written through one
 * server and read through another, so that each suite covers both local and forwarded I/O.
 */
@ExtendWith(OnSharedCluster.Plain.class)
@Tag("long")
class ClientSuitesIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final LocalCluster cluster;
    private String holder = "";
    private String elsewhere = "";

    @TempDir private Path scratch;

    ClientSuitesIT(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeAll
    static void requirePrograms() {
        Program.require("qemu-img", "qemu-utils");
        Program.require("nbdcopy", "libnbd-bin");
        Program.require("fio", "fio");
    }

    private void volume(String name, String size) {
        cluster.createVolume(name, size);
        holder = cluster.uri("server-1", name);
        elsewhere = cluster.uri("server-2", name);
    }

    private static String run(String... command) {
        return Program.run(LIMIT, command);
    }

    @Test
    void nbdToolsCopyAndInspect() {
        volume("nbd-tools", "96MiB");
        Path image = Ext4Image.make(scratch, 24, 96);
        run("nbdcopy", "--flush", image.toString(), holder);
        Path back = scratch.resolve("back.img");
        run("nbdcopy", elsewhere, back.toString());
        assertTrue(same(image, back));
        for (String uri : List.of(holder, elsewhere)) {
            JsonNode info = LocalCluster.json(run("nbdinfo", "--json", uri)).get("exports").get(0);
            assertEquals(96L << 20, info.get("export-size").asLong());
            assertTrue(info.get("can_multi_conn").asBoolean());
            String description = "Ashlar volume " + cluster.volume("nbd-tools").id() + " of 96MiB";
            assertEquals(description, info.get("description").asString());
        }
        assertTrue(run("nbdinfo", "--map", elsewhere).contains("data"));
        String script = "h.pwrite(b'x' * 777, 12345, nbd.CMD_FLAG_FUA); h.flush()";
        nbdsh(holder, script);
        nbdsh(
                elsewhere,
                "assert h.pread(777, 12345) == b'x' * 777; h.trim(4096, 0); h.zero(5000, 70000);"
                        + " assert h.pread(4096, 0) == bytes(4096);"
                        + " assert h.pread(5000, 70000) == bytes(5000)");
    }

    /** Runs an nbdsh script with the interpreter for which Debian installs libnbd. */
    private static void nbdsh(String uri, String script) {
        run("/usr/bin/python3", "-mnbd", "-u", uri, "-c", script);
    }

    private static boolean same(Path one, Path other) {
        try {
            return Files.mismatch(one, other) == -1;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void qemuToolsConvertCompareMapAndBench() {
        volume("qemu-tools", "96MiB");
        Path image = Ext4Image.make(scratch, 24, 96);
        String source = image.toString();
        run("qemu-img", "convert", "-n", "-f", "raw", "-O", "raw", source, elsewhere);
        Clients.compareRaw(LIMIT, source, holder);
        Clients.compareRaw(LIMIT, source, elsewhere);
        assertTrue(run("qemu-img", "map", "-f", "raw", "--output=json", holder).contains("true"));
        Path qcow2 = scratch.resolve("back.qcow2");
        run("qemu-img", "convert", "-f", "raw", "-O", "qcow2", elsewhere, qcow2.toString());
        run("qemu-img", "compare", "-f", "raw", "-F", "qcow2", source, qcow2.toString());
        run(
                "qemu-img",
                "bench",
                "-f",
                "raw",
                "-c",
                "2000",
                "-d",
                "16",
                "-w",
                "--pattern=1",
                elsewhere);
        String said =
                Clients.qemuIo(
                        LIMIT,
                        holder,
                        "write -P 0x5a 1M 3M",
                        "write -z 2M 64k",
                        "discard 3M 64k",
                        "flush",
                        "read -P 0x5a 1M 1M",
                        "read -P 0 2M 64k",
                        "read -P 0 3M 64k");
        assertTrue(!said.contains("verification failed"), said);
    }

    @Test
    void fioVerifiesWhatItWroteThroughBothServers() {
        volume("fio", "64MiB");
        for (String uri : new String[] {holder, elsewhere}) {
            run(
                    "fio",
                    "--name=verify",
                    "--ioengine=nbd",
                    "--thread",
                    "--uri=" + uri,
                    "--rw=randwrite",
                    "--bsrange=512-64k",
                    "--bs_unaligned=1",
                    "--iodepth=16",
                    "--size=32M",
                    "--verify=crc32c",
                    "--verify_fatal=1",
                    "--verify_state_save=0",
                    "--fsync=64");
        }
    }

    /** The client counts in two blocks that ext4 does not use, at opposite ends of the volume. */
    @Test
    void anExportIsOneInstantWhileAClientWrites() throws IOException {
        volume("busy", "96MiB");
        Path image = Ext4Image.make(scratch, 24, 80);
        cluster.ashlar("volume", "import", "busy", image.toString());
        Path exported = scratch.resolve("exported.img");
        int last = (96 << 20) - Long.BYTES;
        long before = 1;
        long count;
        try (BulkClient client = cluster.attach("server-1", "busy")) {
            writeCount(client, before, last);
            CompletableFuture<String> export =
                    CompletableFuture.supplyAsync(
                            () -> cluster.ashlar("volume", "export", "busy", exported.toString()),
                            Thread::startVirtualThread);
            for (count = before; !export.isDone(); count++) {
                writeCount(client, count, last);
            }
            var _ = export.join();
        }

        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(exported));
        long first = bytes.getLong(0);
        long lag = first - bytes.getLong(last);
        assertTrue(
                first > before && first < count - 1, "the client wrote before and after " + first);
        assertTrue(lag == 0 || lag == 1, "the last block is behind the first by " + lag);
        byte[] expected = Arrays.copyOf(Files.readAllBytes(image), bytes.capacity());
        assertArrayEquals(expected, bytes.putLong(0, 0).putLong(last, 0).array());
        run("e2fsck", "-fn", exported.toString());
        assertFalse(cluster.ashlar("snapshot", "list", "busy").contains("export-"));
    }

    private static void writeCount(BulkClient client, long count, long last) {
        for (long offset : List.of(0L, last)) {
            client.write(
                    offset, ByteBuffer.allocate(Long.BYTES).putLong(count).array(), 0, Long.BYTES);
            client.flush();
        }
    }

    @Test
    void imagesGoInAndOutByTheCommandLine() {
        volume("images", "96MiB");
        Path image = Ext4Image.make(scratch, 24, 80);
        String said = cluster.ashlar("volume", "import", "images", image.toString());
        assertTrue(said.contains("100 %") && said.contains("imported images"), said);
        Path qcow2 = scratch.resolve("out.qcow2");
        JsonNode report =
                cluster.ashlarJson(
                        "-o",
                        "json",
                        "volume",
                        "export",
                        "images",
                        qcow2.toString(),
                        "--format",
                        "qcow2");
        assertEquals(96L << 20, report.get("bytes").asLong());
        run("qemu-img", "compare", "-f", "raw", "-F", "qcow2", image.toString(), qcow2.toString());
        cluster.createVolume("small", "16MiB");
        String refused = cluster.ashlarFails("volume", "import", "small", image.toString());
        assertTrue(refused.contains("create a larger volume"), refused);
    }

    @Test
    void aShortLoadIsMeasured() {
        volume("load", "32MiB");
        String said = cluster.ashlar("bench", "load", "--write", "--seconds", "1");
        assertTrue(said.contains("4 KiB random write, depth 32"), said);
        assertTrue(said.contains("99.00 %"), said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void aKernelFileSystemIsCleanAfterwards(String type) {
        Program.require("nbdfuse", "libnbd-bin");
        Program.require("fusermount3", "fuse3");
        Program.require("mkfs." + type, type.equals("xfs") ? "xfsprogs" : "e2fsprogs");
        boolean root = Program.isRoot();
        Program.require(root && Files.exists(Path.of("/dev/fuse")), "needs root and FUSE to mount");
        volume("fs-" + type, "400MiB");
        String script = Path.of("src", "test", "sh", "file_system").toAbsolutePath().toString();
        String said = run(script, elsewhere, type, scratch.toString());
        assertTrue(said.contains(type + " is clean"), said);
    }
}
