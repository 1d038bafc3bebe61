package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.ops.json.Json;
import io.ashlar.ops.testing.MemoryCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A backup records the logical block size of its volume. */
class BlockSizeTest {

    private final MemoryCluster cluster = MemoryCluster.withTwoVolumes();
    private final ModelBackups model = new ModelBackups();
    private final List<Command> submitted = new ArrayList<>();
    private Optional<Integer> blockSize = Optional.empty();

    @BeforeEach
    void aBackupWithLargeBlocks() {
        model.volume.blockBytes = 4096;
        model.volume.write(0, 0, 1);
        model.create("monday");
    }

    /** Restores to the volume "db" of a cluster that refuses all commands. */
    private void restore() {
        cluster.on(Command.class).refuse(ErrorCode.NO_SPACE, "there is no room");
        cluster.on(Command.class).before(submitted::add);
        model.beginRestore(cluster, "monday", "db", blockSize);
    }

    @Test
    void theUserCanOverrideIt() {
        blockSize = Optional.of(512);
        assertFails(ErrorCode.NO_SPACE, this::restore);
        assertEquals(512, ((Command.CreateVolume) submitted.getFirst()).blockBytes());
    }

    @Test
    void aRestoreCreatesAVolumeWithIt() {
        assertFails(ErrorCode.NO_SPACE, this::restore);
        assertEquals(4096, ((Command.CreateVolume) submitted.getFirst()).blockBytes());
    }

    @Test
    void aRestoreDoesNotOverwriteAVolumeWithAnother() {
        cluster.createVolume("db");

        assertFails("has 512-byte blocks", this::restore);
    }

    @Test
    void is512InTheRootsOfEarlierVersions() throws IOException {
        String earlier = "{\"sequence\":1,\"timeline\":0,\"full\":true,\"savedBytes\":0}";
        assertEquals(512, Json.MAPPER.readValue(earlier, Root.Extension.class).blockBytes());
        assertEquals(512, Root.Extension.NONE.blockBytes());
    }
}
