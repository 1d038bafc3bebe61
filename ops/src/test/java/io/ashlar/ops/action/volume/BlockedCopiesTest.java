package io.ashlar.ops.action.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.MetadataRequests;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class BlockedCopiesTest {

    @Test
    void aStalledCopyEndsOnlyTheWaitsForItsVolume() {
        MemoryCluster cluster = MemoryCluster.withMarkup();
        cluster.create("db", 1);
        cluster.create("other", 1);
        MetadataRequests metadata = MetadataRequests.over(cluster);
        VolumeView db = metadata.volume("db");
        VolumeView other = metadata.volume("other");
        Answer.Servers real = metadata.ask(new Query.ListServers(true), Answer.Servers.class);
        Problem problem = ProblemKind.COPY_STALLED.of("db", "it has stalled");
        BlockedCopies blocked =
                new BlockedCopies(
                        metadata,
                        new Answer.Servers(
                                real.servers(),
                                real.devices(),
                                real.usage(),
                                real.reports(),
                                List.of(problem)));

        blocked.checkVolume(other);
        blocked.checkResyncs(other.locations()::containsValue);
        List<Executable> waits =
                List.of(
                        () -> blocked.checkVolume(db),
                        () -> blocked.checkResyncs(db.locations()::containsValue));
        for (Executable wait : waits) {
            assertEquals(
                    problem.message(), assertThrows(StorageException.class, wait).getMessage());
        }
    }
}
