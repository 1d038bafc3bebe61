package io.ashlar.ops.volume;

import static io.ashlar.ops.testing.SampleRewrites.ID;
import static io.ashlar.ops.testing.SampleRewrites.restoreFrom;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Command.DeleteVolume;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.HangingFile;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.cli.CommandRunner;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.testing.SampleRewrites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the deletion of a volume whose last client has just detached. */
class VolumeDeletionTest {

    private static final Answer IN_USE = new Answer.Rejected(ErrorCode.IN_USE, "by server-1");

    private final FaultyClient group = new FaultyClient();
    private int pauses;

    VolumeDeletionTest() {
        group.on(Command.class).answer(_ -> new Answer.Done());
    }

    private Answer delete() {
        return new VolumeDeletion(group, Optional::empty, () -> pauses++)
                .submit(new DeleteVolume("v", false));
    }

    @Test
    void waitsForAnIdleLeaseToEnd() {
        group.on(Command.class).times(12).answer(_ -> IN_USE);
        assertEquals(new Answer.Done(), delete());
        assertEquals(12, pauses);
    }

    @Test
    void givesUpOnAVolumeThatIsInUse() {
        var requests = group.on(Command.class).answer(_ -> IN_USE);
        assertEquals(IN_USE, delete());
        assertEquals(30, requests.seen());
    }

    @Test
    void doesNotRetryOtherErrors() {
        Answer missing = new Answer.Rejected(ErrorCode.NOT_FOUND, "no volume 'v'");
        group.on(Command.class).times(1).answer(_ -> missing);
        assertEquals(missing, delete());
        assertEquals(0, pauses);
    }

    /** Returns a cluster whose volume "v" has a restore that holds a backup in the store. */
    private static MemoryCluster restoring(Path store) {
        MemoryCluster cluster = MemoryCluster.withMarkup();
        VolumeId volume = cluster.create("v", 1).volume().id();
        cluster.submit(
                SampleRewrites.start(
                        volume, restoreFrom(store, ""), RewriteProgress.Undo.SNAPSHOT));
        try (Backups backups = SampleBackups.create(store, "monday")) {
            backups.hold(backups.find("db", Optional.of("monday")), ID, "a test").close();
        }
        return cluster;
    }

    private static int holds(Path store) {
        try (Backups backups = Backups.open(store.toString(), Optional.empty())) {
            return backups.holds(Optional.empty()).size();
        }
    }

    @Test
    void releasesTheBackupOfAnInterruptedRestore(@TempDir Path store) {
        MemoryCluster cluster = restoring(store);
        cluster.create("other", 1);

        new VolumeDeletion(cluster, Optional::empty)
                .run(new DeleteVolume("other", true), Assertions::fail);
        assertEquals(1, holds(store));
        new VolumeDeletion(cluster, Optional::empty)
                .run(new DeleteVolume("v", true), Assertions::fail);
        assertEquals(0, holds(store));
    }

    @Test
    void deletesTheVolumeIfTheStoreFailsAndTheAdviceReleasesTheHold(@TempDir Path directory)
            throws IOException {
        Path store = Files.createDirectory(directory.resolve("store"));
        MemoryCluster cluster = restoring(store);
        Path unmounted = Files.move(store, directory.resolve("unmounted"));
        List<String> warnings = new ArrayList<>();

        new VolumeDeletion(cluster, Optional::empty)
                .run(new DeleteVolume("v", true), warnings::add);

        assertEquals(Optional.empty(), cluster.findVolume("v"));
        Files.move(unmounted, store);
        assertEquals(1, holds(store));
        String advice = warnings.getFirst().replaceAll(".*run 'ashlar (.*)'", "$1");
        CommandRunner.on(cluster).ashlar(advice);
        assertEquals(0, holds(store));
    }

    @Test
    @Timeout(30)
    void doesNotWaitForAStoreThatHangs(@TempDir Path store) throws Exception {
        Path key = store.resolve("key");
        List<String> warnings = new ArrayList<>();

        try (HangingFile _ = new HangingFile(key)) {
            RestoreHolds.release(
                    ClusterAccess.over(group, Optional::empty),
                    ID,
                    restoreFrom(store, key.toString()),
                    Duration.ofMillis(200),
                    warnings::add);
        }

        assertEquals(
                List.of(
                        "backup 'db@monday' may still be held (the store has not answered within 0 s): run 'ashlar backup release %s --store %s --key %s'"
                                .formatted(ID, store, key)),
                warnings);
    }
}
