package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.cloneSnapshot;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Plan;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.rules.EncryptionRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DrillRun;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests that the leader makes every new volume follow the cluster's encryption setting. */
class EncryptionSettingTest extends CatalogFixture {
    private static final MasterId OLD = new MasterId("old", "0123456789abcdef");
    private static final MasterId NEW = new MasterId("new", "fedcba9876543210");
    private static final Map<String, String> COMPRESSED = Map.of(VolumeCompression.LABEL, "zstd");

    EncryptionSettingTest() {
        now = 1_800_000_000_000L;
        registerServers(3);
        List.of(1, 2, 3).forEach(server -> hear(server, OLD));
    }

    private void hear(int server, MasterId... keys) {
        heartbeat(server, Cluster.spaceReport(server, 0, 100 * GIB).withMasterKeys(Set.of(keys)));
    }

    /** Turns the setting on, with the first key as the current one. */
    private Command using(MasterId... ids) {
        List<EncryptionRow.Key> keys =
                List.of(ids).stream()
                        .map(id -> new EncryptionRow.Key(id, "c2VhbGVk", 1, false))
                        .toList();
        return new Command.ConfigureEncryption(
                EncryptionRule.row(tables).withKeys(keys).usingNewestKey().withRequired(true));
    }

    private static WrappedKey key(VolumeRow volume) {
        return volume.policy().key().orElseThrow();
    }

    private VolumeId compressedVolume() {
        VolumeId id = addVolume("plain", GIB, 3).volume().id();
        accepted(new Command.SetLabels("plain", COMPRESSED, Set.of()));
        return id;
    }

    private static ScheduleSettings backups(String keyFile) {
        return ScheduleSettings.ofBackups(
                new Recurrence(PairCluster.HOURLY, 0),
                new BackupTask("/store", keyFile, BackupTask.Keep.ALL),
                Optional.empty());
    }

    @Test
    void eachNewVolumeGetsItsOwnKeyUntilTheSettingIsTurnedOff() {
        done(using(OLD));
        Command creation = createVolume("a", GIB, 3);
        WrappedKey first = key(volumeAfter(creation));
        WrappedKey second = key(addVolume("b", GIB, 3).volume());
        assertEquals(OLD, first.master());
        assertNotEquals(first.id(), second.id());
        assertEquals(first, key(volumeAfter(creation)));

        done(new Command.ConfigureEncryption(EncryptionRule.row(tables).withRequired(false)));
        assertEquals(Optional.empty(), addVolume("c", GIB, 3).volume().policy().key());
    }

    @Test
    void aGivenKeyIsKeptUnlessItsMasterKeyWasReplaced() {
        WrappedKey given = WrappedKey.derived(OLD, "seed");
        VolumePolicy policy = new VolumePolicy(3, 1).withKey(Optional.of(given));
        done(using(OLD));
        assertEquals(given, key(volumeAfter(createVolume("a", GIB, policy))));
        List.of(1, 2, 3).forEach(server -> hear(server, OLD, NEW));
        done(using(NEW, OLD));
        assertEquals(NEW, key(volumeAfter(createVolume("b", GIB, policy))).master());
    }

    @Test
    void aVolumeWithAnExternalSourceGetsAKey() {
        done(using(OLD));
        accepted(new Command.RegisterRunner(1, "r1"));
        assertEquals(
                OLD,
                key(volumeAfter(PairCluster.instantRestore(UUID.randomUUID(), "db"))).master());
    }

    @Test
    void theCloneOfAnUnencryptedSnapshotGetsAKeyAndCopiesItsParent() {
        accepted(acquireLease(compressedVolume(), 1));
        takeAt(plannedSnapshot("plain", "s"), 9);
        done(using(OLD));

        VolumeRow clone = volumeAfter(cloneSnapshot("plain", "s", "clone", 3));
        assertEquals(OLD, key(clone).master());
        assertEquals(VolumeCompression.OFF, VolumeCompression.of(clone.labels()));
        assertTrue(clone.flattening() && neglected(1, 2, 3).contains(clone.id()));

        accepted(acquireLease(clone.id(), 1));
        takeAt(plannedSnapshot("clone", "s"), 9);
        VolumeRow next = volumeAfter(cloneSnapshot("clone", "s", "next", 3));
        assertEquals(key(clone), key(next));
        assertFalse(next.flattening());
    }

    @Test
    void theDrillOfAnUnencryptedVolumeGetsAKey() {
        VolumeId plain = compressedVolume();
        long job =
                ((Answer.Jobs)
                                accepted(
                                        new Command.SetSchedule(
                                                List.of("plain"), backups(""), now)))
                        .jobs()
                        .getFirst()
                        .id();
        accepted(new Command.RegisterRunner(1, "r1"));
        accepted(new Command.StartJob(job, 0, 1, now));
        accepted(new Command.EndJob(job, 1, true, ""));
        accepted(new Command.RequestDrill(job, 0));
        DrillRun run = new DrillRun(job, 1, 1);
        accepted(new Command.StartDrill(run));
        done(using(OLD));

        VolumeRow volume =
                volumeAfter(
                        new Command.CreateDrillVolume(
                                run, UUID.randomUUID(), plain, GIB, List.of(0L)));
        assertEquals(OLD, key(volume).master());
        assertEquals(Map.of(), volume.labels());
    }

    @Test
    void aVolumeThatCannotBeEncryptedIsRefused() {
        done(new Command.ConfigureEncryption(EncryptionRow.NONE.withRequired(true)));
        refused(ErrorCode.CONFLICT, "encryption import", createVolume("a", GIB, 3));
        done(using(OLD));
        refused(
                ErrorCode.INVALID,
                "cannot be compressed",
                new Command.CreateVolume(UUID.randomUUID(), "a", GIB, 0, new VolumePolicy(3, 1))
                        .withLabels(COMPRESSED));
    }

    @Test
    void aVolumeThatWasPlannedWithoutAKeyIsNotCreatedAfterwards() {
        Plan plan = Planner.plan(tables, LeaderView.NOTHING, createVolume("a", GIB, 3));
        done(using(OLD));
        assertEquals(
                new Outcome.Stale("encryption was turned on meanwhile"),
                Applier.apply(tables, ((Plan.Proposed) plan).event()));
    }

    @Test
    void aKeyIsUsedOnlyOnceTheServersHaveItAndIsNeverRemoved() {
        hear(3);
        refused(ErrorCode.LOCKED, "server-3", using(OLD));
        hear(3, OLD);
        done(using(OLD));

        hear(1, OLD, NEW);
        hear(3);
        refused(ErrorCode.LOCKED, "server-2", using(NEW, OLD));
        expire(2);
        refused(ErrorCode.INVALID, "cannot be removed", using(NEW));
        done(using(NEW, OLD));
    }

    @Test
    void aChangeIsRepeatableButDoesNotOverwriteAnother() {
        Command first = using(OLD);
        Command concurrent = using(OLD, NEW);
        Plan planned =
                Planner.plan(
                        tables,
                        LeaderView.NOTHING,
                        new Command.ConfigureEncryption(EncryptionRow.NONE.withRequired(true)));
        done(first);
        done(first);
        refused(ErrorCode.CONFLICT, concurrent);
        assertInstanceOf(
                Outcome.Stale.class, Applier.apply(tables, ((Plan.Proposed) planned).event()));
    }

    @Test
    void itIsNotTurnedOnWhileASelectorWouldSkipEncryptedVolumes() {
        accepted(new Command.SetSelector(PairCluster.GOLD, backups("")));
        refused(ErrorCode.INVALID, "tier=gold", using(OLD));
        accepted(new Command.SetSelector(PairCluster.GOLD, backups("/key")));
        done(using(OLD));
    }

    @Test
    void itIsRefusedUntilTheUpgradeIsFinalized() {
        beforeFinalization();
        refused(ErrorCode.WRONG_VERSION, using(OLD));
    }

    @Test
    void anExportHasTheSealedKeysAndTheirPublicViewDoesNot() {
        done(using(OLD));
        assertEquals(
                List.of(EncryptionRule.row(tables)), imported().table(Schema.ENCRYPTION).rows());
        assertEquals(
                "",
                catalog.ask(new Query.ShowEncryption(), Answer.Encryption.class)
                        .row()
                        .keys()
                        .getFirst()
                        .sealed());
    }
}
