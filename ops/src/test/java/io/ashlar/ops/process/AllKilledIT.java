package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills all processes and restarts them in the worst order: servers before metadata peers. */
@Tag("long")
class AllKilledIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void whatWasFlushedIsServedAgain(@TempDir Path scratch) throws Exception {
        Program.require("mkfs.ext4", "e2fsprogs");
        Program.require("nbdcopy", "libnbd-bin");
        String image = Ext4Image.make(scratch, 40, 64).toString();
        String copy = scratch.resolve("copy").toString();
        try (LocalCluster cluster = LocalCluster.start("all-killed", LocalCluster.THREE_PEERS)) {
            cluster.createVolume("files", "64MiB");
            Clients.copyAndFlush(LIMIT, image, cluster.uri("server-1", "files"));
            List<String> servers = List.of("server-3", "server-2", "server-1");
            List<String> peers = List.of("metadata-3", "metadata-2", "metadata-1");
            servers.forEach(cluster::kill);
            peers.forEach(cluster::kill);

            Stream.concat(servers.stream(), peers.stream())
                    .map(cluster::restarting)
                    .toList()
                    .forEach(AllKilledIT::succeed);

            Program.run(LIMIT, "nbdcopy", cluster.uri("server-2", "files"), copy);
            assertEquals(-1, Files.mismatch(Path.of(image), Path.of(copy)));
        }
    }

    private static void succeed(Program start) {
        try (start) {
            start.succeed(LIMIT);
        }
    }
}
