package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeCompression;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Erases all metadata directories, and rebuilds the list of volumes from the devices. */
@Tag("long")
class MetadataRebuildIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final List<String> VOLUMES = List.of("first", "second", "third");
    private static final List<String> PEERS =
            TestForm.choose(
                    List.of("metadata-1"), List.of("metadata-1", "metadata-2", "metadata-3"));
    private static final List<String> SERVERS = List.of("server-1", "server-2", "server-3");

    private static void io(LocalCluster cluster, String volume, String command) {
        Clients.qemuIo(LIMIT, cluster.uri("server-1", volume), command);
    }

    /** Runs {@code device describe} on a server's device, and returns the output file's path. */
    private static String describe(LocalCluster cluster, String server) {
        Path directory = cluster.data(server);
        String words = directory.resolveSibling("words.json").toString();
        String device = cluster.device(server).toString();
        List<String> who =
                Files.exists(directory)
                        ? List.of("--dir", directory.toString())
                        : List.of("--server", server);
        cluster.ashlar(words(List.of("device", "describe", device, "--out", words), who));
        return words;
    }

    private static String[] words(List<String> some, List<String> more) {
        return Stream.concat(some.stream(), more.stream()).toArray(String[]::new);
    }

    @Test
    void everyVolumeComesBackWithItsData() {
        Program.require("qemu-io", "qemu-utils");
        try (LocalCluster cluster = LocalCluster.start("metadata-rebuild")) {
            for (int i = 0; i < VOLUMES.size(); i++) {
                String name = VOLUMES.get(i);
                cluster.createVolume(name, "24MiB", "--extent-size", "8MiB");
                io(cluster, name, "write -P %d 0 24M".formatted(i + 1));
            }
            cluster.ashlar("volume", "set", "third", "--compression", "zstd");
            Await.until(
                    "blocks are compressed",
                    LIMIT,
                    () -> cluster.ashlarJson("df", "--json"),
                    space ->
                            space.findValues("savedBytes").stream()
                                    .anyMatch(saved -> saved.asLong() > 0));
            // A mirror that lacks the last writes must not count as in sync.
            cluster.kill("server-3");
            io(cluster, "first", "write -P 9 1M 4M");
            cluster.killPeers();
            SERVERS.subList(0, 2).forEach(cluster::kill);
            PEERS.forEach(cluster::erase);

            // One machine also loses its system disk, and keeps only its data device.
            cluster.erase("server-2");

            List<String> described = SERVERS.stream().map(name -> describe(cluster, name)).toList();
            String tables = cluster.data("metadata-1").resolveSibling("tables").toString();
            String found =
                    cluster.ashlar(
                            words(
                                    List.of(
                                            "metadata",
                                            "rebuild",
                                            "--all-devices",
                                            "--block-size=second=4096",
                                            "--set=first:delete-protection=true",
                                            "--default-settings",
                                            "--out",
                                            tables),
                                    described));
            assertTrue(found.contains("3 volumes with 27 mirrors"), found);
            String agree =
                    cluster.ashlar(
                            words(List.of("metadata", "check", "--tables", tables), described));
            assertTrue(agree.contains("3 of 3 devices compared, 27 mirrors"), agree);
            cluster.ashlar(
                    "metadata",
                    "import",
                    tables,
                    "--unchanged",
                    "--id",
                    "metadata-1",
                    "--peers",
                    cluster.peers(),
                    "--dir",
                    cluster.data("metadata-1").toString());
            PEERS.forEach(cluster::restart);
            cluster.ashlar(
                    "device",
                    "adopt",
                    cluster.device("server-2").toString(),
                    "--dir",
                    cluster.data("server-2").toString());
            // Start the server that missed writes first.
            SERVERS.reversed().forEach(cluster::restart);

            io(cluster, "first", "read -P 1 0 1M");
            io(cluster, "first", "read -P 9 1M 4M");
            io(cluster, "first", "read -P 1 5M 19M");
            io(cluster, "second", "read -P 2 0 24M");
            io(cluster, "third", "read -P 3 0 24M");

            String status = cluster.ashlar("status");
            assertTrue(status.contains("rebuilt without their schedules"), status);
            String shown = cluster.ashlar("volume", "show", "second");
            assertTrue(shown.contains("block size\n4096 bytes"), shown);

            MetadataClient metadata = cluster.metadata();
            assertEquals(
                    List.of("third"),
                    VOLUMES.stream()
                            .filter(name ->
                                    VolumeCompression.of(metadata.volume(name).volume().labels())
                                            == VolumeCompression.ZSTD)
                            .toList());
            // The volume accepts writes again.
            io(cluster, "first", "write -P 7 8M 1M");
        }
    }
}
