package io.ashlar.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.action.BackupStoreAccess;
import io.ashlar.ops.action.backup.BackupRestore;
import io.ashlar.ops.action.backup.RestoreOptions;
import io.ashlar.ops.action.rewrite.OverwritePolicy;
import io.ashlar.ops.action.rewrite.RewriteRequest;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Checks backups and restores when a name passes from one volume to another. */
class RenamedVolumesTest {

    private final ModelBackups model = new ModelBackups();
    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();

    @Test
    void theNewestBackupMayBeOfAnOlderVolume() {
        ModelVolume newer = new ModelVolume(ModelVolume.CLUSTER, 2);
        model.backups()
                .create(
                        model.snapshot("before-swap", newer, MemoryStore.START),
                        "before-swap",
                        false,
                        _ -> {});
        model.create("after-swap");

        assertEquals("after-swap", model.backups().find("db", Optional.empty()).name());
    }

    @Test
    void aFailedRestoreDeletesOnlyTheVolumeThatItCreated() {
        model.create("monday");

        assertConflict("new", command -> command instanceof Command.CreateVolume);

        assertEquals(
                Map.of(new VolumeId(1), "data", new VolumeId(2), "new"),
                Answers.volumePages(catalog).all(false).names());
    }

    @Test
    void aRestoreDoesNotOverwriteAVolumeThatHasTakenTheName() {
        catalog.submit(
                new Command.GrowVolume(
                        new VolumeId(1), Math.max(1 << 30, model.create("monday").size())));

        assertConflict("data", query -> query instanceof Query.ListVolumes);
    }

    @Test
    void aDeletionWithAnIdIsRefusedForAnotherVolume() {
        Command delete =
                new Command.DeleteVolume("data", true, true, false, Optional.of(new VolumeId(2)));

        Answer answer = catalog.submit(delete);

        assertEquals(ErrorCode.CONFLICT, ((Answer.Rejected) answer).code());
    }

    /** Restores to a volume, whose name the volume "log" takes after the given request. */
    private void assertConflict(String name, Predicate<Object> trigger) {
        FaultyClient cluster = new FaultyClient(catalog);
        AtomicBoolean swapped = new AtomicBoolean();
        cluster.on(Object.class)
                .after((request, _) -> {
                    if (!swapped.get() && trigger.test(request)) {
                        swapped.set(true);
                        catalog.accept(new Command.RenameVolume(name, "spare", true));
                        catalog.accept(new Command.RenameVolume("log", name, true));
                    }
                });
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
        Optional<OverwritePolicy> unguarded = Optional.of(new OverwritePolicy(true, false));

        StorageException failure =
                assertThrows(
                        StorageException.class,
                        () ->
                                restore.toVolume(
                                        name,
                                        RewriteRequest.once(),
                                        unguarded,
                                        RestoreOptions.of(
                                                RestoreOptions.Caller.OPERATOR,
                                                VolumeSettings.of(new VolumePolicy(1, 1)),
                                                Optional.empty())));

        assertEquals(ErrorCode.CONFLICT, failure.code(), failure::getMessage);
    }
}
