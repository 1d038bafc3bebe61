package io.ashlar.dataplane.server;

import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.Await;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a real server finds a lease that a delayed request has given it. */
@Timeout(120)
final class UnusedLeaseTest {

    @TempDir private Path directory;

    @Test
    void aServerReleasesALeaseThatItDidNotKnowOf() throws Exception {
        CompletableFuture<Holder> process = new CompletableFuture<>();
        CompletableFuture<Answer> grant = new CompletableFuture<>();
        try (TestCluster cluster = new TestCluster(directory)) {
            cluster.createVolume("idle", 1 << 20);
            cluster.start("server-4", group -> pollingAfterGrant(group, process, grant));

            Command delayed = new Command.AcquireLease(new VolumeId(1), process.get(), false);
            grant.complete(cluster.client().submit(delayed));

            Await.until(() -> cluster.epoch("idle") == 1 && cluster.holder("idle").isEmpty());
        }
    }

    /** Delays the server's first poll, so that the test need not wait for the second one. */
    private static MetadataClient pollingAfterGrant(
            MetadataClient group, CompletableFuture<Holder> process, CompletableFuture<?> grant) {
        return ScriptedClient.around(group)
                .before(
                        Query.Heartbeat.class,
                        beat -> process.complete(new Holder(beat.server(), beat.nonce())))
                .before(Query.ListUnusedLeases.class, _ -> grant.join());
    }
}
