package io.ashlar.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.RewriteProgress;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.SourceProgress;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.testing.SampleRewrites;
import io.ashlar.ops.volume.DiskIdentities;
import io.ashlar.ops.volume.VolumeDeletion;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Interrupts instant restores in a metadata group in memory. The test plays the runner. */
class InstantRestoreTest {
    private static final long RUNNER = 1;
    private static final Map<String, String> GOLD = Map.of("tier", "gold");

    /** Ends a call without any cleanup. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @TempDir Path store;

    private MemoryCluster cluster = newCluster();

    private static MemoryCluster newCluster() {
        MemoryCluster cluster = new MemoryCluster(System::currentTimeMillis);
        for (int server = 1; server <= 3; server++) {
            cluster.addServer(server);
            cluster.report(server, List.of());
        }
        cluster.accept(new Command.RegisterRunner(RUNNER, "runner"));
        return cluster;
    }

    /** Stores a backup of "db" with a label, and returns the identity of that volume. */
    private DiskIdentity backUp() {
        var _ = SampleBackups.createLabelled(store, GOLD);
        try (Backups backups = Backups.open(store.toString(), Optional.empty())) {
            return backups.settings(backups.find("db", Optional.empty())).identity().orElseThrow();
        }
    }

    private void restore(FaultyClient client, Optional<UUID> job) {
        BackupStoreAccess access = new BackupStoreAccess(store.toString(), Optional.empty());
        try (Backups backups = Backups.open(store.toString(), Optional.empty())) {
            new BackupRestore(
                            client,
                            access,
                            backups,
                            backups.find("db", Optional.empty()),
                            false,
                            Assertions::fail,
                            _ -> {},
                            _ -> {})
                    .instantly(
                            "db",
                            job,
                            0,
                            RestoreOptions.of(
                                    RestoreOptions.Caller.OPERATOR,
                                    VolumeSettings.NONE,
                                    Optional.empty()));
        }
    }

    /** Returns a client for whose sources the runner reports this progress at once. */
    private FaultyClient withRunner(SourceProgress progress) {
        FaultyClient client = new FaultyClient(cluster);
        client.on(Query.ListSources.class)
                .before(_ -> sources().forEach(row -> report(row, progress)));
        return client;
    }

    private FaultyClient withRunner() {
        return withRunner(new SourceProgress(true, "", 0, List.of(), 0, List.of()));
    }

    private void report(SourceRow row, SourceProgress progress) {
        SourceRow.Claim claim = new SourceRow.Claim(RUNNER, new UUID(1, 1));
        cluster.accept(new Command.ClaimSource(row.volume(), row.version(), claim));
        cluster.accept(new Command.ReportSource(row.volume(), claim, progress));
    }

    private List<SourceRow> sources() {
        return VolumeSources.list(cluster).stream().map(SourceStatus::row).toList();
    }

    private void endCopies() {
        for (SourceRow row : sources()) {
            Answer.LeaseGranted lease =
                    cluster.submit(
                            new Command.AcquireLease(row.volume(), cluster.process(1), false),
                            Answer.LeaseGranted.class);
            cluster.accept(new Command.OriginCopied(row.volume(), lease.epoch()));
            assertEquals(Optional.empty(), new VolumeSources(cluster).cleanUp(row));
        }
    }

    private VolumeRow volume() {
        return cluster.volume("db").volume();
    }

    /** Restores until the given request, and returns whether the restore got that far. */
    private boolean isKilledAt(int request, Optional<UUID> job) {
        FaultyClient client = withRunner();
        AtomicInteger left = new AtomicInteger(request);
        client.on(Object.class)
                .before(_ -> {
                    if (left.getAndDecrement() <= 0) {
                        throw new Killed();
                    }
                });
        try {
            restore(client, job);
            return false;
        } catch (Killed _) {
            return true;
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aRestoreThatIsKilledAtAnyRequestIsCompletedByTheNext(boolean copyEnds, boolean byJob) {
        DiskIdentity identity = backUp();
        int request = 0;
        for (; isKilledAt(request, Optional.of(new UUID(2, 1)).filter(_ -> byJob)); request++) {
            if (copyEnds) {
                endCopies();
                assertFalse(
                        cluster.findVolume("db")
                                .filter(row -> row.labels().containsKey(Labels.RESTORING))
                                .isPresent(),
                        "the label prevents backups");
            }
            assertTrue(cluster.findVolume("db").stream().allMatch(InstantRestore::isUnfinished));

            restore(withRunner(), Optional.of(new UUID(2, 2)).filter(_ -> byJob));

            assertFalse(InstantRestore.isUnfinished(volume()));
            assertEquals(GOLD, Labels.ofUsers(volume().labels()));
            assertEquals(Optional.of(identity), new DiskIdentities(cluster).adopted(volume().id()));
            assertEquals(
                    ErrorCode.ALREADY_EXISTS,
                    assertThrows(
                                    StorageException.class,
                                    () -> restore(withRunner(), Optional.empty()))
                            .code());
            cluster = newCluster();
        }
        assertTrue(request > 5, "the restore was interrupted too rarely");
    }

    @Test
    void aRestoreWhoseCopyEndsBeforeItsCommandIsComplete() {
        var _ = backUp();
        FaultyClient client = withRunner();
        client.on(Query.ListSources.class).times(1).before(_ -> endCopies());

        restore(client, Optional.empty());

        assertFalse(InstantRestore.isUnfinished(volume()));
    }

    @Test
    void aRestoreThatNoRunnerHasStartedTakesNoNvmeUuid() {
        var _ = backUp();
        FaultyClient client = new FaultyClient(cluster);
        client.on(Query.ListSources.class).refuse(ErrorCode.UNAVAILABLE, "no leader");

        assertThrows(StorageException.class, () -> restore(client, Optional.empty()));

        assertEquals(Optional.empty(), new DiskIdentities(cluster).adopted(volume().id()));
    }

    private int holds() {
        try (Backups backups = Backups.open(store.toString(), Optional.empty())) {
            return backups.holds(Optional.empty()).size();
        }
    }

    @Test
    void aPartlyRestoredVolumeHoldsItsBackupUntilItIsPurged() {
        VolumeId id = cluster.create("v", 1).volume().id();
        cluster.accept(
                SampleRewrites.start(
                        id, SampleRewrites.restoreFrom(store, ""), RewriteProgress.Undo.NONE));
        RewriteRow row = cluster.tables().rewrites().require(id);
        RewriteProgress writing =
                new RewriteProgress(
                        row.progress().version() + 1,
                        RewriteProgress.Phase.WRITING,
                        RewriteProgress.Undo.NONE,
                        List.of(),
                        List.of(),
                        "",
                        Optional.empty());
        cluster.accept(new Command.UpdateRewrite(id, row.attempt(), writing, List.of()));
        try (Backups backups = SampleBackups.create(store, "monday")) {
            backups.hold(backups.find("db", Optional.empty()), row.id(), "a test").close();
        }

        new VolumeDeletion(cluster, Optional::empty)
                .run(new Command.DeleteVolume("v", true), Assertions::fail);
        assertEquals(1, holds());

        cluster.accept(new Command.PurgeVolume(id, 0, ""));
        sources().forEach(new VolumeSources(cluster)::cleanUp);
        assertEquals(0, holds());
        assertEquals(List.of(), sources());
    }
}
