package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Renames volumes under their NBD clients, with real servers and sockets. */
@Timeout(120)
@Tag("long")
class RenamedVolumeTest {

    private static final byte[] DATA = NbdClient.nonZero(4096);

    @TempDir private Path directory;

    private static void rename(TestCluster cluster, String from, String to, boolean force) {
        cluster.submit(new Command.RenameVolume(from, to, force), Answer.Volume.class);
    }

    @Test
    void aNameNeverLeadsToAnotherVolume() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("a", 8 << 20);
            try (NbdClient atHolder = cluster.connect("server-1", "a");
                    NbdClient forwarded = cluster.connect("server-2", "a")) {
                long epoch = cluster.epoch("a");
                rename(cluster, "a", "b", false);
                Await.until("a new epoch begins", 60, () -> cluster.epoch("b") > epoch);
                atHolder.write(0, DATA);
                assertArrayEquals(DATA, forwarded.read(0, 4096));
                assertArrayEquals(DATA, cluster.read("server-3", "a", 4096));
                assertArrayEquals(DATA, cluster.read("server-3", "b", 4096));
            }

            Await.until("the lease is released", 60, () -> cluster.holder("b").isEmpty());
            rename(cluster, "b", "b", true);
            cluster.createVolume("a", 8 << 20);

            // Both servers have cached the first volume as "a", and can reach it without the group.
            try (NbdClient atHolder = cluster.connect("server-1", "b");
                    NbdClient forwarded = cluster.connect("server-2", "b")) {
                cluster.silenceMetadata();
                assertThrows(IOException.class, () -> cluster.connect("server-1", "a"));
                assertThrows(IOException.class, () -> cluster.connect("server-2", "a"));
                assertArrayEquals(DATA, cluster.read("server-2", "b", 4096));
                assertArrayEquals(atHolder.read(0, 4096), forwarded.read(0, 4096));
                cluster.endSilence();
            }
            assertArrayEquals(new byte[4096], cluster.read("server-1", "a", 4096));

            cluster.stop("server-3");
            cluster.start("server-3", group -> renamingAfterLookup(group, cluster));
            cluster.createVolume("raced", 8 << 20);
            assertThrows(IOException.class, () -> cluster.connect("server-3", "raced"));
        }
    }

    /** Renames the volume "raced" after a server has looked it up, but before it has the lease. */
    private static MetadataClient renamingAfterLookup(MetadataClient group, TestCluster cluster) {
        return ScriptedClient.around(group)
                .before(
                        Command.AcquireLease.class,
                        _ -> {
                            if (group.ask(new Query.ShowVolume("raced")) instanceof Answer.Volume) {
                                rename(cluster, "raced", "gone", false);
                            }
                        });
    }
}
