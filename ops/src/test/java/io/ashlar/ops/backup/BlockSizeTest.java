package io.ashlar.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.action.BackupStoreAccess;
import io.ashlar.ops.action.ClusterAccess;
import io.ashlar.ops.action.backup.BackupRestore;
import io.ashlar.ops.action.backup.RestoreOptions;
import io.ashlar.ops.action.rewrite.OverwritePolicy;
import io.ashlar.ops.action.rewrite.RewriteRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A backup records the logical block size of its volume. */
class BlockSizeTest {

    private static final VolumePolicy POLICY = new VolumePolicy(1, 1);

    private final ModelBackups model = new ModelBackups();
    private final List<Command> submitted = new ArrayList<>();
    private Optional<Integer> blockSize = Optional.empty();

    @BeforeEach
    void aBackupWithLargeBlocks() {
        model.volume.blockBytes = 4096;
        model.volume.write(0, 0, 1);
        model.create("monday");
    }

    /** Restores to the volume "db" of a cluster that has no servers. */
    private StorageException failedRestore(List<VolumeRow> existing) {
        ClusterAccess cluster =
                new ClusterAccess() {
                    @Override
                    public <A extends Answer> A ask(Query query, Class<A> expected) {
                        if (query instanceof Query.ShowFeatureLevel) {
                            return expected.cast(new Answer.Abilities(Feature.latestPeerLevel()));
                        }
                        return expected.cast(
                                query instanceof Query.ListVolumes
                                        ? new Answer.Volumes(existing)
                                        : new Answer.Volume(
                                                new VolumeView(
                                                        existing.getFirst(),
                                                        List.of(),
                                                        Map.of(),
                                                        Map.of())));
                    }

                    @Override
                    public <A extends Answer> A submit(Command command, Class<A> expected) {
                        submitted.add(command);
                        throw new StorageException(ErrorCode.NO_SPACE, "there are no servers");
                    }

                    @Override
                    public <R> R withClient(Function<MetadataClient, R> work) {
                        throw new AssertionError("no client is needed");
                    }

                    @Override
                    public Optional<TlsFiles> tls() {
                        return Optional.empty();
                    }
                };
        BackupRestore restore =
                new BackupRestore(
                        cluster,
                        new BackupStoreAccess("/store", Optional.empty()),
                        model.backups(),
                        model.find("monday"),
                        false,
                        () -> fail("nothing is copied"),
                        _ -> {},
                        _ -> {});
        Optional<OverwritePolicy> overwrite = Optional.of(new OverwritePolicy(true, false));
        return assertThrows(
                StorageException.class,
                () ->
                        restore.toVolume(
                                "db",
                                RewriteRequest.once(),
                                overwrite,
                                new RestoreOptions(
                                        RestoreOptions.Caller.OPERATOR,
                                        VolumeSettings.of(POLICY),
                                        Optional.empty(),
                                        blockSize,
                                        Map.of())));
    }

    @Test
    void theUserCanOverrideIt() {
        blockSize = Optional.of(512);
        assertEquals(ErrorCode.NO_SPACE, failedRestore(List.of()).code());
        assertEquals(512, ((Command.CreateVolume) submitted.getFirst()).blockBytes());
    }

    @Test
    void aRestoreCreatesAVolumeWithIt() {
        assertEquals(ErrorCode.NO_SPACE, failedRestore(List.of()).code());
        assertEquals(4096, ((Command.CreateVolume) submitted.getFirst()).blockBytes());
    }

    @Test
    void aRestoreDoesNotOverwriteAVolumeWithAnother() {
        VolumeRow small =
                new VolumeRow(
                        new VolumeId(1), "db", 1L << 30, 1L << 30, List.of(), POLICY, Lease.NEVER);
        String message = String.valueOf(failedRestore(List.of(small)).getMessage());
        assertTrue(message.contains("has 512-byte blocks"), message);
    }

    @Test
    void is512InTheRootsOfEarlierVersions() throws IOException {
        String earlier = "{\"sequence\":1,\"timeline\":0,\"full\":true,\"savedBytes\":0}";
        assertEquals(512, new ObjectMapper().readValue(earlier, Root.Extension.class).blockBytes());
        assertEquals(512, Root.Extension.NONE.blockBytes());
    }
}
