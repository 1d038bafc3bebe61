package io.ashlar.ops.backup;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.AppliedSchedule;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.RestoreOptions.Caller;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.SampleBackups;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import io.ashlar.ops.volume.CopyWarnings;
import io.ashlar.ops.volume.DiskIdentities;
import io.ashlar.ops.volume.VolumeDeletion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a restored volume or a clone gets from its original, with an in-memory metadata group. */
class InheritanceTest {

    private static final Recurrence DAILY = new Recurrence(Period.parse("1d"), 7200);
    private static final Map<String, String> GOLD = Map.of("tier", "gold");
    private static final AppliedSchedule SNAPSHOTS =
            new AppliedSchedule(ScheduleSettings.ofSnapshots(DAILY, 5), false, false, false);
    private static final AppliedSchedule BACKUPS =
            new AppliedSchedule(backupsTo("/store"), false, false, true);

    private final MemoryCluster catalog = MemoryCluster.withTwoVolumes();
    private final List<String> warnings = new ArrayList<>();
    private Backup backup = backupOfDeleted("db");
    private VolumePolicy policy = new VolumePolicy(1, 1, new VolumeLimits(500, 0, Duration.ZERO));
    private List<AppliedSchedule> schedules = List.of(SNAPSHOTS, BACKUPS);
    private RestoreOptions options =
            RestoreOptions.of(Caller.OPERATOR, VolumeSettings.NONE, Optional.empty());

    private static ScheduleSettings backupsTo(String store) {
        return ScheduleSettings.ofBackups(
                DAILY,
                new BackupTask(store, "", new BackupTask.Keep(3, 0, 7, 0, 0)),
                Optional.of(Period.parse("1w")));
    }

    private Backup backupOfDeleted(String name) {
        VolumeId id = catalog.create(name, 1).volume().id();
        catalog.submit(new Command.DeleteVolume(name, true));
        return backupOf(name, id.value());
    }

    private Backup backupOf(String volume, long id) {
        return SampleBackups.describe(catalog.clusterId().toString(), volume, id, "monday", 0);
    }

    private Backups.Original saved() {
        Map<String, String> labels = new HashMap<>(new ClaimName("shop", "db").labels("fast"));
        labels.putAll(GOLD);
        labels.put(Labels.RESTORED_BY, "1");
        return new Backups.Original(
                backup.volume(),
                512,
                labels,
                VolumeSettings.of(policy).with(VolumeSetting.DELETE_PROTECTION, true),
                2 << 20,
                schedules,
                Optional.of(identity()),
                true);
    }

    private DiskIdentity identity() {
        return new DiskIdentity(catalog.clusterId(), new VolumeId(backup.volumeId()));
    }

    private VolumeRow restore(String name) {
        VolumeRow empty =
                new RestoredVolumeCreation(catalog, backup, saved(), options, warnings::add)
                        .run(name, backup.size());
        assertEquals(options.labels(), empty.labels(), "no selector may match the empty volume");
        assertEquals(VolumeLimits.NONE, empty.policy().limits());
        inheritance().complete(empty);
        return catalog.volume(name).volume();
    }

    private Inheritance inheritance() {
        return new Inheritance(
                catalog,
                new BackupStoreAccess("/store/", Optional.empty()),
                backup,
                saved(),
                options,
                warnings::add);
    }

    private void assertWarnings(String... parts) {
        assertEquals(parts.length, warnings.size(), warnings::toString);
        for (int i = 0; i < parts.length; i++) {
            assertTrue(warnings.get(i).contains(parts[i]), warnings.get(i));
        }
        warnings.clear();
    }

    @Test
    void aReplacementGetsEverythingButAshlarsOwnLabels() {
        assertEquals(GOLD, restore("renamed").labels());
        assertWarnings("NVMe UUID");

        VolumeRow restored = restore("db");

        assertEquals(GOLD, restored.labels());
        assertEquals(policy, restored.policy());
        assertEquals(Optional.of(identity()), new DiskIdentities(catalog).adopted(restored.id()));
        assertTrue(VolumeDeletion.isProtected(catalog, restored.id()));
        assertEquals(2 << 20, restored.extentBytes());
        assertEquals(schedules, catalog.schedulesOf(restored.id()));
        assertWarnings();
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "its-former-name"})
    void aCopyNextToItsOriginalGetsOnlyTheSettings(String savedAs) {
        backup = backupOf(savedAs, catalog.volume("data").volume().id().value());

        VolumeRow copy = restore("copy");

        assertEquals(policy, copy.policy());
        assertEquals(Map.of(), copy.labels());
        assertEquals(List.of(), catalog.schedulesOf(copy.id()));
        assertWarnings(
                "ashlar volume label copy tier=gold",
                "ashlar snapshot schedule copy --every 1d --at 02:00 --keep 5",
                "ashlar backup schedule copy --every 1d --at 02:00 --store /store --keep 3 --keep-daily 7 --drill-every 1w",
                "NVMe UUID");
    }

    @Test
    void aTenantDoesNotSetAnAdministratorsSchedule() {
        options = RestoreOptions.of(Caller.TENANT, VolumeSettings.NONE, Optional.empty());

        assertEquals(List.of(SNAPSHOTS), catalog.schedulesOf(restore("db").id()));
        assertWarnings("only an administrator");
    }

    @Test
    void onlyTheSameClaimGetsTheLabelsAndNoneTheSchedules() {
        for (String claim : List.of("db", "test")) {
            options =
                    RestoreOptions.of(
                                    Caller.CSI,
                                    VolumeSettings.of(new VolumePolicy(1, 1)),
                                    Optional.empty())
                            .withLabel(ClaimName.RESTORING_LABEL, "shop/" + claim);

            VolumeRow restored = restore("pvc-" + claim);

            assertEquals(claim.equals("db"), restored.labels().containsKey("tier"));
            assertEquals(new VolumePolicy(1, 1), restored.policy());
            assertEquals(List.of(), catalog.schedulesOf(restored.id()));
        }
    }

    @Test
    void eachScheduleThatDoesNotReturnIsNamed() {
        backup = SampleBackups.describe("db", backup.volumeId(), "monday", 0);
        catalog.submit(new Command.SetSelector(GOLD, backupsTo("/selected")));
        schedules =
                List.of(
                        BACKUPS,
                        new AppliedSchedule(backupsTo("/other"), false, false, true),
                        new AppliedSchedule(SNAPSHOTS.settings(), false, true, false),
                        new AppliedSchedule(backupsTo("/selected"), true, false, false),
                        new AppliedSchedule(backupsTo("/gone"), true, false, false));

        assertTrue(
                catalog.schedulesOf(restore("db").id()).stream()
                        .allMatch(AppliedSchedule::derived));
        assertWarnings("another cluster's", "another store", "other volumes", "no such selector");
    }

    @Test
    void aFailedStepIsNamedAndARepetitionCompletesIt() {
        var outage = catalog.on(Command.class).skipping(1).loseRequest(); // after the creation
        VolumeRow restored = restore("db");
        assertWarnings(
                "the labels",
                "a snapshot schedule",
                "a backup schedule",
                "NVMe UUID",
                "--iops 500",
                "volume set db --delete-protection=true");

        outage.end();
        inheritance().complete(restored);

        assertWarnings();
        assertEquals(GOLD, catalog.volume("db").volume().labels());
        assertEquals(Set.copyOf(schedules), Set.copyOf(catalog.schedulesOf(restored.id())));
    }

    @Test
    void aMissingDeviceClassIsDroppedUnlessTheCallerAsksForIt() {
        Optional<DeviceClass> tape = DeviceClass.parseRequirement("tape");
        policy = policy.withDeviceClass(tape).withStrictZones(true);
        assertEquals(policy.withDeviceClass(Optional.empty()), restore("db").policy());
        assertWarnings("--device-class tape");

        options =
                RestoreOptions.of(
                        Caller.OPERATOR,
                        VolumeSettings.NONE.with(VolumeSetting.DEVICE_CLASS, "tape"),
                        Optional.empty());
        assertFails(ErrorCode.UNPLACEABLE, () -> restore("other"));
    }

    @Test
    void moreThanThreeMirrorsYieldToAQuotaAndToTheData() {
        List.of(2, 3, 4).forEach(catalog::addServer);
        policy = new VolumePolicy(4, 1);
        FaultyClient limited = new FaultyClient(catalog);
        limited.on(Command.CreateVolume.class).times(1).refuse(ErrorCode.OVER_QUOTA, "a quota");
        assertEquals(
                3,
                new RestoredVolumeCreation(limited, backup, saved(), options, warnings::add)
                        .run("a", backup.size())
                        .policy()
                        .mirrors());

        RestoredVolumeCreation creation =
                new RestoredVolumeCreation(catalog, backup, saved(), options, warnings::add);
        for (int mirrors : List.of(4, 3)) {
            assertEquals(mirrors, creation.run("b" + mirrors, backup.size()).policy().mirrors());
            assertEquals(
                    mirrors == 4,
                    creation.relaxAfter(new StorageException(ErrorCode.NO_SPACE, "no room")));
        }
        assertWarnings("a quota", "no room");
    }

    @Test
    void anotherVolumeThatIsOverwrittenKeepsItsOwn() {
        inheritance().compare(catalog.volume("data").volume());

        assertEquals(Map.of(), catalog.volume("data").volume().labels());
        assertWarnings("the labels", "a snapshot schedule", "a backup schedule");
    }

    @Test
    void aCloneNamesWhatItsParentHas() {
        assertEquals(
                List.of(), CopyWarnings.ofClone(catalog, catalog.volume("data").volume(), "clone"));

        warnings.addAll(CopyWarnings.ofClone(catalog, restore("db"), "clone"));

        assertWarnings("label clone tier=gold", "snapshot schedule clone", "backup schedule clone");
    }

    @Test
    void aVolumeThatLosesItsPlacementGetsTheDefaultNumberOfMirrors() {
        catalog.addServer(2, "zone");
        catalog.addServer(3, "zone");
        policy = new VolumePolicy(2, 1).withStrictZones(true);

        assertEquals(VolumeSettings.DEFAULT_POLICY, restore("db").policy());
        assertWarnings("--mirrors 2");
    }
}
