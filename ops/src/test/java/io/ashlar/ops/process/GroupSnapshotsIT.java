package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotGroup;
import io.ashlar.ops.attach.BulkClient;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests group snapshots with a simulated database. Its data and log are on volumes with different
 * coordinators, and it writes each log entry after the matching data write is acknowledged.
 */
@ExtendWith(OnSharedCluster.class)
@Tag("long")
@Tag("exclusive") // a group snapshot fails if it holds writes back for 500 ms
class GroupSnapshotsIT {

    private static final int SNAPSHOTS = TestForm.choose(16, 40);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int BLOCK = 4096;

    private static void write(BulkClient client, long number) {
        client.write(0, ByteBuffer.allocate(BLOCK).putLong(number).array(), 0, BLOCK);
    }

    private static long number(LocalCluster cluster, String snapshot) {
        try (BulkClient client = cluster.attach("server-3", snapshot)) {
            return ByteBuffer.wrap(client.read(0, BLOCK)).getLong();
        }
    }

    /** Takes a group snapshot as the command does, but without starting a process. */
    private static void take(MetadataClient group, String name) throws Exception {
        Command plan =
                new Command.PlanSnapshots(
                        UUID.randomUUID(),
                        List.of(
                                new Command.WantedSnapshot("tables", name),
                                new Command.WantedSnapshot("journal", name)),
                        0,
                        true);
        SnapshotId first =
                assertInstanceOf(Answer.Snapshots.class, group.submit(plan))
                        .snapshots()
                        .getFirst()
                        .id();
        Query untilTaken = new Query.AwaitSnapshots(first, SnapshotGroup.Stage.TAKEN);
        Await.until(
                "snapshots " + name,
                LIMIT,
                () -> group.ask(untilTaken),
                new Answer.Snapshots(List.of())::equals);
    }

    @Test
    void aLogHasWhatTheDataHasAndNothingMore(LocalCluster cluster) throws Exception {
        cluster.createVolume("tables", "8MiB");
        cluster.createVolume("journal", "8MiB");
        AtomicBoolean over = new AtomicBoolean();
        AtomicLong written = new AtomicLong();
        try (BulkClient data = cluster.attach("server-1", "tables");
                BulkClient log = cluster.attach("server-2", "journal")) {
            Thread database =
                    Thread.ofVirtual()
                            .start(() -> {
                                while (!over.get()) {
                                    long next = written.get() + 1;
                                    write(data, next);
                                    write(log, next);
                                    written.set(next);
                                }
                            });
            List<Long> acknowledged = new ArrayList<>();
            try {
                cluster.ashlar("snapshot", "create", "tables@first", "journal@first");
                for (int i = 0; i < SNAPSHOTS; i++) {
                    acknowledged.add(written.get());
                    take(cluster.metadata(), "s" + i);
                }
            } finally {
                over.set(true);
                database.join();
            }
            assertTrue(acknowledged.stream().distinct().count() > SNAPSHOTS / 2);
            for (int i = 0; i < SNAPSHOTS; i++) {
                long inData = number(cluster, "tables@s" + i);
                long inLog = number(cluster, "journal@s" + i);
                String both = "data " + inData + ", log " + inLog + " of snapshot " + i;
                assertTrue(inLog >= acknowledged.get(i), both);
                assertTrue(inData == inLog || inData == inLog + 1, both);
            }
        }
        cluster.ashlar("volume", "delete", "tables", "--snapshots", "--yes", "--force", "--purge");
        cluster.ashlar("volume", "delete", "journal", "--snapshots", "--yes", "--force", "--purge");
    }
}
