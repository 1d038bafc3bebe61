package io.ashlar.ops.volume;

import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class BlockedCopiesTest {

    @Test
    void aStalledCopyEndsOnlyTheWaitsForItsVolume() {
        MemoryCluster cluster = MemoryCluster.withMarkup();
        VolumeView db = cluster.create("db", 1);
        VolumeView other = cluster.create("other", 1);
        Answer.Servers real = cluster.servers();
        Problem problem = ProblemKind.COPY_STALLED.of("db", "it has stalled");
        BlockedCopies blocked =
                new BlockedCopies(
                        cluster,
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
            assertEquals(problem.message(), failureMessage(wait));
        }
    }
}
