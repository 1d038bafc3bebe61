package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer's name resolves to an address that has passed to a peer of another cluster. */
@Tag("long")
class ReusedAddressTest {

    private final int port = TestGroup.freePorts(1).getFirst();
    private final HostPort name = new HostPort("localhost", port);
    private final HostPort address = new HostPort("127.0.0.1", port);

    private MetadataPeer groupOfOne(HostPort self, Path directory) {
        PeerConfig config =
                PeerConfig.of("m1", "m1@" + self, directory).withListen(Optional.of(address));
        return MetadataPeer.start(config, (reason, cause) -> fail(reason, cause));
    }

    private static boolean answers(RaftMetadataClient client) {
        try {
            return client.ask(new Query.ShowStatus()) instanceof Answer.Status;
        } catch (StorageException e) {
            assertEquals(ErrorCode.UNAVAILABLE, e.code());
            return false;
        }
    }

    @Test
    void theOtherClusterIsNotTakenForTheFirst(@TempDir Path directory) {
        Duration limit = Duration.ofSeconds(1);
        try (RaftMetadataClient client = new RaftMetadataClient(List.of(name), limit);
                RaftMetadataClient byAlias = new RaftMetadataClient(List.of(name), limit)) {
            try (MetadataPeer _ = groupOfOne(name, directory.resolve("first"))) {
                TestGroup.await(() -> answers(client));
            }
            try (MetadataPeer _ = groupOfOne(address, directory.resolve("other"))) {
                TestGroup.await(() -> answers(byAlias));

                assertThrows(StorageException.class, () -> client.ask(new Query.ShowStatus()));
                assertInstanceOf(
                        GroupInfo.Unavailable.class,
                        GroupAdminClient.ofPeer(Optional.empty()).probeAndAsk(name),
                        "an empty peer would join this group");
            }
        }
    }
}
