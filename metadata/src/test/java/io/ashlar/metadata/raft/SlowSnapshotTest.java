package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.register;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.NewsKind;
import io.ashlar.metadata.raft.storage.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Entries and reads wait while a leader takes a snapshot. */
@Tag("long")
class SlowSnapshotTest {

    private static final Duration TERM = Duration.ofSeconds(1);

    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch mayEnd = new CountDownLatch(1);

    /** Delays the first snapshot. */
    private void sync(Path path) throws IOException {
        Disk.REAL.sync(path);
        if (path.endsWith("checkpoints")) {
            begun.countDown();
            try {
                assertTrue(mayEnd.await(1, TimeUnit.MINUTES));
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }
    }

    @Test
    void endsNoSession(@TempDir Path directory) throws Exception {
        PeerConfig config = TestGroup.singlePeer(directory).withSessionTerm(TERM).withLog(10, 0);
        try (MetadataPeer peer =
                        MetadataPeer.start(config, (why, cause) -> fail(why, cause), this::sync);
                RaftMetadataClient client = client(peer, Duration.ofSeconds(20));
                RaftMetadataClient hasty = client(peer, TERM.multipliedBy(3))) {
            TestGroup.await(TestGroup.START, peer::leads);
            TestGroup.registerServer(client, 1);
            try (HeartbeatLoop heart = new HeartbeatLoop(client, 1)) {
                TestGroup.await(() -> heart.beats() > 0);
                for (int n = 2; begun.getCount() > 0; n++) {
                    Command register = register(n, 1);
                    Thread.startVirtualThread(() -> client.submit(register));
                    var _ = begun.await(100, TimeUnit.MILLISECONDS);
                }
                Thread.startVirtualThread(() -> client.submit(register(1000, 1)));
                // A read waits only once that entry is committed.
                TestGroup.await(() -> waitsInVain(hasty));
                mayEnd.countDown();
                int beats = heart.beats();
                TestGroup.await(() -> heart.beats() > beats + 10);
            } finally {
                mayEnd.countDown(); // before the peer is closed, which waits for its snapshot
            }
            Answer.News news = (Answer.News) client.ask(new Query.ReadNews(0, 1000));
            assertFalse(
                    news.rows().stream()
                            .anyMatch(row ->
                                    row.kind() == NewsKind.SERVER_GONE
                                            && row.server().equals("server-1")),
                    news.toString());
        }
    }

    private static boolean waitsInVain(RaftMetadataClient client) {
        try {
            client.ask(new Query.ListVolumes());
            return false;
        } catch (StorageException e) {
            return true;
        }
    }

    private static RaftMetadataClient client(MetadataPeer peer, Duration limit) {
        return new RaftMetadataClient(List.of(peer.address()), limit);
    }
}
