package io.ashlar.ops.health.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class StatusVersionTest {
    private final FaultyClient group = new FaultyClient(MemoryCluster.withTwoVolumes());

    private String clusterVersion() throws IOException {
        return CommandRunner.on(group).json("status -o json").get("clusterVersion").asString();
    }

    @Test
    void aNewClusterHasTheLatestVersion() throws IOException {
        assertEquals("0.4.0", clusterVersion());
    }

    @Test
    void theApiOfThePreviousReleaseRefusesTheQuery() throws IOException {
        group.on(Query.ShowVersions.class).refuse(ErrorCode.DENIED, "a request of daemons");

        assertEquals("0.3.0", clusterVersion());
    }
}
