package io.ashlar.ops.process;

import static io.ashlar.ops.process.ReleasedData.assertIdentical;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests a rolling upgrade from a released version to this build while clients write. Both versions
 * must work together, and no acknowledged write or existing data may be lost.
 */
@Tag("long")
class UpgradeIT {

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int WRITES = 300;

    private static final List<String> PEERS = List.of("metadata-1", "metadata-2", "metadata-3");
    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");

    /**
     * The manual says to upgrade metadata peers first. The short form covers each release and each
     * order once.
     */
    static List<Arguments> upgrades() {
        List<Arguments> all =
                List.of(
                        arguments(ReleasedBuild.LATEST, "metadata"),
                        arguments(ReleasedBuild.FIRST, "servers"),
                        arguments(ReleasedBuild.LATEST, "servers"),
                        arguments(ReleasedBuild.FIRST, "metadata"));
        return TestForm.choose(all.subList(0, 2), all);
    }

    @ParameterizedTest(name = "from {0}, {1} first")
    @MethodSource("upgrades")
    void clientsGoOnWhileEachProcessIsReplaced(
            ReleasedBuild from, String first, @TempDir Path scratch) throws IOException {
        Writer.require();
        Program.require("mkfs.ext4", "e2fsprogs");
        Program.require("qemu-img", "qemu-utils");
        Program.require("nbdcopy", "libnbd-bin");
        Path released = from.ops();
        String image = Ext4Image.make(scratch, 60, 96).toString();
        List<String> order = new ArrayList<>(first.equals("metadata") ? PEERS : SERVERS);
        order.addAll(first.equals("metadata") ? SERVERS : PEERS);
        String name = "upgrade-" + from + "-" + first;
        boolean allFeatures = from != ReleasedBuild.FIRST;
        Path keys = ReleasedData.masterKeys(scratch);
        String[] options =
                allFeatures ? new String[] {"--server-option=--master-key=" + keys} : new String[0];
        try (LocalCluster cluster = LocalCluster.startReleased(released, name, options)) {
            Optional<ReleasedData> data =
                    allFeatures
                            ? Optional.of(ReleasedData.create(cluster, scratch, keys))
                            : Optional.empty();
            cluster.releasedAshlar("volume", "create", "files", "--size", "96MiB");
            cluster.releasedAshlar("volume", "create", "log", "--size", "64MiB");
            Program.run(LIMIT, "nbdcopy", "--flush", image, cluster.uri("server-1", "files"));
            try (Writer one = writer(cluster, 0, "server-1", "server-2", "server-3");
                    Writer other = writer(cluster, 8192, "server-3", "server-1", "server-2")) {
                for (String process : order) {
                    assertTrue(commandLine(cluster, process).contains(released.toString()));
                    cluster.restart(process);
                    assertTrue(!commandLine(cluster, process).contains(released.toString()));
                    one.awaitMore(WRITES, LIMIT);
                    other.awaitMore(WRITES, LIMIT);
                    cluster.awaitInSync("log", LIMIT);
                    // Scripts on other machines may still use the old release's command line.
                    assertTrue(cluster.releasedAshlar("volume", "show", "log").contains("log"));
                    data.ifPresent(old ->
                            old.assertIntact(SERVERS.contains(process) ? process : "server-1"));
                }
                check(name, one.finish());
                check(name, other.finish());
            }
            cluster.awaitInSync("files", LIMIT);
            cluster.ashlar("volume", "create", "new", "--size", "8MiB");
            cluster.ashlar("volume", "grow", "new", "--size", "16MiB");
            if (data.isPresent()) {
                data.get().useAfterUpgrade();
            }
            for (String server : SERVERS) {
                data.ifPresent(old -> old.assertIntact(server));
                assertIdentical(image, cluster.uri(server, "files"));
            }
            SERVERS.forEach(cluster::kill);
            for (String server : SERVERS) {
                String copy = scratch.resolve(server).toString();
                String device = cluster.device(server).toString();
                cluster.ashlar("device", "export", device, "--volume", "files", "--to", copy);
                assertIdentical(image, copy);
            }
        }
    }

    private static Writer writer(LocalCluster cluster, int firstBlock, String... servers) {
        List<String> words = new ArrayList<>(List.of(Writer.paced(), "--first", firstBlock + ""));
        for (String server : servers) {
            words.add(cluster.uri(server, "log"));
        }
        Writer writer = Writer.start(words.toArray(String[]::new));
        writer.awaitMore(WRITES, LIMIT);
        return writer;
    }

    /** Returns a process's command line, whose class path identifies its build. */
    private static String commandLine(LocalCluster cluster, String process) {
        String pid = cluster.env().get("pids").get(process).asText();
        try {
            return Files.readString(Path.of("/proc", pid, "cmdline"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void check(String name, JsonNode summary) {
        System.out.println(name + ": " + summary);
        assertEquals(0, summary.get("lost").size(), summary::toString);
    }
}
