package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.TestValues;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumeView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Changes a volume's publications while clients are attached, with real servers and sockets (H31).
 */
@Timeout(120)
@Tag("long")
class PublishedVolumeTest {

    private static final byte[] OLD = TestValues.filled(1, 4096);
    private static final byte[] NEW = TestValues.filled(2, 4096);

    private static final int EPERM = 1;

    @TempDir private Path directory;

    /** Publishes the volume to a node, and returns the export name for its clients. */
    private static String publish(TestCluster cluster, String node) {
        return publish(cluster, new Command.PublishVolume("v", node, false, false));
    }

    private static String share(TestCluster cluster, String node, boolean readOnly) {
        return publish(cluster, new Command.PublishVolume("v", node, readOnly, true));
    }

    private static String publish(TestCluster cluster, Command.PublishVolume command) {
        VolumeView view = cluster.submit(command, Answer.Volume.class).view();
        return "v:" + view.volume().publications().of(command.node()).orElseThrow().number();
    }

    private static void unpublish(TestCluster cluster, String node) {
        cluster.submit(new Command.UnpublishVolume("v", node, 0), Answer.Volume.class);
    }

    @Test
    void theNodeBeforeNeverWritesAgain() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("v", 8 << 20);
            String first = publish(cluster, "a");
            try (NbdClient holder = cluster.connect("server-1", first);
                    NbdClient elsewhere = cluster.connect("server-2", first)) {
                holder.write(0, OLD);
                elsewhere.write(4096, OLD);

                unpublish(cluster, "a");
                String second = publish(cluster, "b");
                try (NbdClient next = cluster.connect("server-3", second)) {
                    next.write(0, NEW);
                    assertThrows(IOException.class, () -> holder.write(0, OLD));
                    assertThrows(IOException.class, () -> elsewhere.write(0, OLD));
                    for (String server : cluster.names()) {
                        assertThrows(IOException.class, () -> cluster.connect(server, first));
                        assertThrows(IOException.class, () -> cluster.connect(server, "v"));
                    }
                    assertArrayEquals(NEW, next.read(0, 4096));
                    assertArrayEquals(OLD, next.read(4096, 4096));
                }
            }
        }
    }

    @Test
    void publishingEndsTheUseByName() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("v", 8 << 20);
            try (NbdClient anybody = cluster.connect("server-1", "v")) {
                anybody.write(0, OLD);
                String first = publish(cluster, "a");
                try (NbdClient node = cluster.connect("server-1", first)) {
                    assertArrayEquals(OLD, node.read(0, 4096));
                    assertTrue(anybody.letGo());
                }
            }
            unpublish(cluster, "a");
            assertArrayEquals(OLD, cluster.read("server-2", "v", 4096));
        }
    }

    private static void assertReadOnly(NbdClient client) {
        assertTrue(client.readOnly());
        assertNotPermitted(() -> client.write(0, NEW));
        assertNotPermitted(() -> client.trim(0, 4096));
        assertNotPermitted(() -> client.zero(0, 4096));
    }

    private static void assertNotPermitted(Executable request) {
        assertEquals(EPERM, assertThrows(NbdClient.Refused.class, request).error());
    }

    @Test
    void aReadOnlyNodeChangesNothingThroughAnyServer() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("v", 8 << 20);
            String writable = share(cluster, "writer", false);
            String readable = share(cluster, "reader", true);
            try (NbdClient writer = cluster.connect("server-1", writable);
                    NbdClient atHolder = cluster.connect("server-1", readable);
                    NbdClient forwarded = cluster.connect("server-2", readable)) {
                assertFalse(writer.readOnly());
                writer.write(0, OLD);
                assertReadOnly(atHolder);
                assertReadOnly(forwarded);

                // The writer becomes a reader, which also starts a new epoch for the other readers.
                unpublish(cluster, "writer");
                try (NbdClient again =
                        cluster.connect("server-3", share(cluster, "writer", true))) {
                    assertReadOnly(again);
                    assertThrows(IOException.class, () -> writer.write(0, NEW));
                    assertReadOnly(forwarded);
                    assertArrayEquals(OLD, forwarded.read(0, 4096));
                }
            }
        }
    }

    @Test
    void readOnlyAccessHoldsWithoutTheMetadataGroup() throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("v", 8 << 20);
            String writable = share(cluster, "writer", false);
            String readable = share(cluster, "reader", true);
            try (NbdClient writer = cluster.connect("server-1", writable)) {
                writer.write(0, OLD);
                try (NbdClient reader = cluster.connect("server-2", readable)) {
                    cluster.silenceMetadata();
                    for (String server : List.of("server-1", "server-2")) {
                        try (NbdClient late = cluster.connect(server, readable)) {
                            assertReadOnly(late);
                        }
                    }
                    assertArrayEquals(OLD, reader.read(0, 4096));
                    cluster.endSilence();
                }
            }
        }
    }
}
