package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.assertFails;
import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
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
    void theNameOfSeveralVolumesIsRefusedWithTheNewestBackupFirst() {
        ModelVolume newer = new ModelVolume(ModelVolume.CLUSTER, 2);
        model.backups()
                .create(
                        model.snapshot("before-swap", newer, MemoryStore.START),
                        "before-swap",
                        false,
                        _ -> {});
        model.create("after-swap");

        String message = failureMessage(() -> model.backups().find("db", Optional.empty()));
        assertTrue(
                message.matches(".*db@after-swap .volume 1 .*db@before-swap .volume 2 .*"),
                message);
    }

    @Test
    void aFailedRestoreDeletesOnlyTheVolumeThatItCreated() {
        model.create("monday");

        assertConflict("new", command -> command instanceof Command.CreateVolume);

        assertEquals(
                Map.of(new VolumeId(1), "data", new VolumeId(2), "new"),
                catalog.volumePages().all(false).names());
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
        Command delete = new Command.DeleteVolume("data", true, true).expecting(new VolumeId(2));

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
        assertFails(
                ErrorCode.CONFLICT,
                () -> model.beginRestore(cluster, "monday", name, Optional.empty()));
    }
}
