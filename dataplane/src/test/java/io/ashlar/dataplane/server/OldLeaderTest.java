package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OldLeaderTest {

    @Test
    void aServerStartsOnlyUnderALeaderOfThePreviousReleaseOrLater(@TempDir Path directory)
            throws IOException {
        int minimum = ClusterVersion.MINIMUM.level();
        try (TestCluster cluster = new TestCluster(directory)) {
            StorageException refusal =
                    assertThrows(
                            StorageException.class,
                            () -> cluster.start("server-4", leaderAt(minimum - 1)));
            assertEquals(ErrorCode.WRONG_VERSION, refusal.code());
            String message = String.valueOf(refusal.getMessage());
            assertTrue(message.contains("upgrade the cluster to 0.3.0 first"), message);

            cluster.start("server-4", leaderAt(minimum));
        }
    }

    private static UnaryOperator<MetadataClient> leaderAt(int level) {
        return group ->
                ScriptedClient.around(group)
                        .answer(Query.ShowVersions.class, _ -> new Answer.Versions(level, 0, ""));
    }
}
