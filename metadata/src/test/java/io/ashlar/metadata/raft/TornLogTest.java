package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens a log whose last write was torn by a power cut or a kill. */
@Tag("long")
class TornLogTest {

    private Path directory = Path.of("d");
    private PeerConfig config = PeerConfig.of("m1", "m1@127.0.0.1:1", directory);

    @BeforeEach
    void writeALog(@TempDir Path home) throws IOException {
        directory = home;
        config = TestGroup.singlePeer(directory);
        try (MetadataPeer _ = MetadataPeer.start(config);
                RaftMetadataClient client = client()) {
            TestGroup.registerServer(client, 1);
        }
        Path open = TestGroup.openSegment(directory);
        // An entry's length and first bytes; the remainder is still preallocated zeros.
        byte[] torn = new byte[4096];
        torn[0] = 100;
        torn[1] = 8;
        Files.write(open, torn, StandardOpenOption.APPEND);
    }

    private RaftMetadataClient client() {
        return new RaftMetadataClient(List.of(config.self().address()), TestGroup.START);
    }

    @Test
    void endsBeforeTheEntryThatWasCutShort() throws IOException {
        Files.createFile(directory.resolve("running"));
        try (MetadataPeer _ = MetadataPeer.start(config);
                RaftMetadataClient client = client()) {
            assertEquals(1, TestGroup.serverCount(client));
        }
    }

    @Test
    void isRefusedIfItWasClosedWhole() {
        assertThrows(StorageException.class, () -> MetadataPeer.start(config).close());
        assertFalse(Files.exists(directory.resolve("running")), "the next start is as strict");
    }
}
