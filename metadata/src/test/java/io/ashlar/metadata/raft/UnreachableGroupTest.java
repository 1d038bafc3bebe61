package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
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
            StorageException failure =
                    assertThrows(StorageException.class, () -> client.ask(new Query.ShowStatus()));
            assertEquals(ErrorCode.UNAVAILABLE, failure.code());
            String message = String.valueOf(failure.getMessage());
            assertTrue(
                    message.endsWith("(connection refused)")
                            || message.endsWith("(no answer in time)"), // on a busy machine
                    message);
        }
    }
}
