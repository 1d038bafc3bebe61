package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Cluster;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.RequestKey;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumePolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many callers share a quota in a real group, and repeat their requests at a new leader. */
@Tag("long")
class TokenQuotaTest {

    private static final int CALLERS = 64;
    private static final int REQUESTS = 640;
    private static final int QUOTA = 500;

    @Test
    void theQuotaHoldsInBatchesAndReceiptsOutliveTheLeader(@TempDir Path directory) {
        try (TestGroup group = TestGroup.withLongSessions(directory);
                RaftMetadataClient client = group.startAll().client(Duration.ofMinutes(1));
                ExecutorService callers = Executors.newFixedThreadPool(CALLERS)) {
            TestGroup.registerServer(client, 1);
            Command create =
                    new Command.CreateToken(
                            "ci",
                            "0".repeat(64),
                            Role.VOLUMES,
                            "v",
                            new Quota(0, QUOTA),
                            Duration.ofDays(1),
                            StorageQuota.NONE);
            TestGroup.await(() -> client.submit(create) instanceof Answer.Tokens);
            long token = ((Answer.Tokens) client.submit(create)).tokens().getFirst().id();

            List<String> first = createAll(client, token, callers);
            assertEquals(REQUESTS - QUOTA, Collections.frequency(first, "OVER_QUOTA"));
            Answer.Status status = (Answer.Status) client.ask(new Query.ShowStatus());
            assertEquals(QUOTA, status.volumes());
            assertTrue(status.appliedIndex() < QUOTA / 2, status.toString());

            group.stop(group.leader());
            assertEquals(first, createAll(client, token, callers));
        }
    }

    /** Returns the volume id or the error of each request. Only the key identifies a repetition. */
    private static List<String> createAll(
            MetadataClient client, long token, ExecutorService callers) {
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            Command command =
                    new Command.OnBehalf(
                            token,
                            Optional.of(new RequestKey(new UUID(1, i), 1)),
                            Optional.empty(),
                            new Command.CreateVolume(
                                    UUID.randomUUID(), "v" + i, 512, 0, new VolumePolicy(1, 1)));
            answers.add(CompletableFuture.supplyAsync(() -> client.submit(command), callers));
        }
        return answers.stream()
                .map(CompletableFuture::join)
                .map(answer ->
                        answer instanceof Answer.Rejected rejected
                                ? rejected.code().name()
                                : Cluster.view(answer).volume().id().toString())
                .toList();
    }
}
