package io.ashlar.metadata.raft;

import static io.ashlar.metadata.catalog.Cluster.assertFails;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Query;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the error message that a user gets when no metadata peer is running. */
class UnreachableGroupTest {

    @Test
    void explainsWhyNoPeerAnswers() {
        int free = TestGroup.freePorts(1).getFirst();
        List<HostPort> peers = List.of(HostPort.parse("127.0.0.1:" + free));
        try (RaftMetadataClient client = new RaftMetadataClient(peers, Duration.ofMillis(100))) {
            String message =
                    assertFails(ErrorCode.UNAVAILABLE, () -> client.ask(new Query.ShowStatus()));
            assertTrue(
                    message.endsWith("(connection refused)")
                            || message.endsWith("(no answer in time)"), // on a busy machine
                    message);
        }
    }
}
