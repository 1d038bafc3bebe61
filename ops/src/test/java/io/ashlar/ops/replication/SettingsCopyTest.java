package io.ashlar.ops.replication;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.Schedules;
import io.ashlar.metadata.catalog.rules.IdentityRule;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.Recurrence;
import io.ashlar.metadata.model.ScheduleSettings;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.replication.ReplicationSettings;
import io.ashlar.metadata.model.replication.RoleChange;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.volume.DiskIdentities;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What a simulated replica takes from its primary besides the data. */
class SettingsCopyTest extends OnTwoSites {
    private static final Period HOURLY = new Period(3600);

    SettingsCopyTest() {
        replica.discover(primary.served());
    }

    private static void label(ModelSite site, Map<String, String> set, String... removed) {
        site.accept(new Command.SetLabels("data", set, Set.of(removed)));
    }

    private void configure(VolumePolicy policy) {
        VolumeRow data = primary.volume("data").volume();
        primary.accept(new Command.ConfigureVolume(data.id(), data.policy(), policy));
    }

    private static void setClass(ModelSite site, DeviceClass kind) {
        DeviceRow device = site.catalog.tables().devices().rows().getFirst();
        site.accept(
                new Command.SetDeviceClass(
                        device.server(), device.id(), kind, DeviceClass.Source.OPERATOR));
    }

    private List<String> warnings() {
        return new FailoverWarnings(replica)
                .report(new ReplicationGroups(replica).get(ModelSite.GROUP)).warnings().stream()
                        .map(Warning::message)
                        .toList();
    }

    private void assertFollows() {
        cycle(replica, primary);
        assertEquals(primary.settings(), replica.settings());
        assertEquals(List.of(), warnings());
    }

    @Test
    void settingsLabelsSchedulesAndTheIdentityFollow() {
        configure(
                new VolumePolicy(1, 1, new VolumeLimits(500, 0, Duration.ZERO))
                        .withStrictZones(true));
        label(primary, Map.of("app", "shop", "tier", "gold", VolumeCompression.LABEL, "zstd"));
        primary.accept(new Command.ChangeSettings("data", Map.of("deleteProtection", "true")));
        primary.accept(
                new Command.SetSchedule(
                        List.of("log", "data"),
                        ScheduleSettings.ofSnapshots(new Recurrence(HOURLY, 0), 5),
                        0));
        assertFollows();
        assertEquals(
                Optional.of(
                        IdentityRule.of(
                                primary.catalog.tables(), primary.group().volumes().getFirst())),
                new DiskIdentities(replica).adopted(replica.group().volumes().getFirst()));

        configure(new VolumePolicy(1, 1));
        label(primary, Map.of("tier", "silver", VolumeCompression.LABEL, "off"), "app");
        primary.accept(new Command.ChangeSettings("data", Map.of("deleteProtection", "false")));
        primary.accept(
                new Command.SetSchedule(
                        List.of("log", "data"),
                        ScheduleSettings.ofSnapshots(new Recurrence(HOURLY, 0), 9),
                        0));
        assertFollows();

        primary.accept(
                new Command.RemoveSchedule(
                        primary.catalog.tables().schedules().rows().getFirst().id(), false));
        assertFollows();
    }

    @Test
    void aReplicaReportsTheDataThatItsPrimaryLacks() {
        label(primary, Map.of(MissingData.LABEL, "4096+8192"));
        write(primary, 7, 1);
        cycle(replica, primary);
        assertEquals("4096+8192", missingAtReplica());
        assertEquals(
                Map.of(),
                replica.catalog
                        .tables()
                        .table(Schema.PEER_SETTINGS)
                        .rows()
                        .getFirst()
                        .volumes()
                        .getFirst()
                        .labels(),
                "a peer of 0.3.0 would not store it");

        label(primary, Map.of(), MissingData.LABEL);
        replica.worker(primary.served(), 8).step();
        assertEquals("", missingAtReplica());

        replica.changeRole(RoleChange.FORCE_PROMOTE);
        cycle(replica, primary);
        assertEquals("4096+8192", missingAtReplica(), "the repaired data has not arrived");
    }

    private String missingAtReplica() {
        return MissingData.of(replica.volume("data").volume().labels());
    }

    @Test
    void theMinimumOfCopiesFollowsAsFarAsTheMirrorsAllow() {
        VolumeSettings source = VolumeSettings.of(new VolumePolicy(3, 1).withMinCopies(3));
        assertEquals(3, source.withMirrors(4).get(VolumeSetting.MIN_COPIES));
        assertEquals(2, source.withMirrors(2).get(VolumeSetting.MIN_COPIES));
    }

    @Test
    void theMinimumOfCopiesReachesTheReplica() {
        assertFollows();
        for (ModelSite site : List.of(primary, replica)) {
            VolumeRow data = site.volume("data").volume();
            ((Tables) site.catalog.tables())
                    .put(Schema.VOLUMES, data.id(), data.withPolicy(new VolumePolicy(2, 1)));
        }
        configure(new VolumePolicy(2, 1).withMinCopies(2));
        cycle(replica, primary);

        assertEquals(2, replica.volume("data").volume().policy().minCopies());
    }

    @Test
    void aMissingClassIsReportedUntilTheReplicaHasIt() {
        DeviceClass fast = new DeviceClass("fast");
        setClass(primary, fast);
        configure(new VolumePolicy(1, 1).withDeviceClass(Optional.of(fast)));
        cycle(replica, primary);
        assertNames("--device-class fast", warnings().getFirst());

        setClass(replica, fast);
        assertFollows();
    }

    @Test
    void whatTheReplicasOperatorHasSetStays() {
        label(primary, Map.of("tier", "gold"));
        assertFollows();
        label(replica, Map.of("tier", "cold", "site", "b"));
        label(primary, Map.of("tier", "silver"));

        cycle(replica, primary);

        assertEquals(
                Map.of("tier", "cold", "site", "b"),
                replica.settings().volumes().getFirst().labels());
        assertNames("tier=silver", warnings().getFirst());
    }

    @Test
    void aScheduleRunsOnlyAtThePrimary() {
        primary.accept(
                new Command.SetSchedule(
                        List.of("data"),
                        ScheduleSettings.ofSnapshots(new Recurrence(HOURLY, 0), 5),
                        0));
        assertFollows();
        Supplier<List<Command>> due =
                () -> new Schedules().due(replica.catalog.tables(), millis, 0);
        assertEquals(List.of(), due.get());

        replica.changeRole(RoleChange.FORCE_PROMOTE);

        assertInstanceOf(Command.FireSchedule.class, due.get().getFirst());
    }

    @Test
    void swappedNamesFollowAndAFreedNameCanBeAdded() {
        assertFollows();
        primary.accept(new Command.RenameVolume("data", "spare", true));
        primary.accept(new Command.RenameVolume("log", "data", true));
        primary.accept(new Command.RenameVolume("spare", "log", true));
        assertFollows();

        primary.accept(new Command.RenameVolume("data", "data-old", true));
        primary.createVolume("fixed");
        primary.accept(new Command.RenameVolume("fixed", "data", true));
        primary.accept(
                new Command.AddToReplication(ModelSite.GROUP, List.of("data"), new UUID(7, 1)));
        assertFollows();
    }

    @Test
    void thePrimaryJudgesTheLagByTheReplicasPeriod() {
        replica.accept(
                new Command.ConfigureReplication(
                        ModelSite.GROUP, new ReplicationSettings(HOURLY, 2)));
        cycle(replica, primary);

        millis += 3_000_000;
        assertFalse(primary.group().isLate(millis));
        millis += 9_000_000;
        assertTrue(primary.group().isLate(millis));
    }

    @Test
    void aVolumeIsAddedOnlyIfTheReplicaCanFollow() {
        assertFails("upgrade both clusters", () -> primary.add("index"));
        assertFollows();
        primary.add("index");
        primary.disks().getLast().write(ModelSite.CLIENT, 0, 7);
        replica.worker(primary.served(), 1).step();

        assertNames("'index' was added after the newest point", warnings().getFirst());
    }

    @Test
    void aLimitThatTheReplicasOperatorRemovesDoesNotReturn() {
        configure(new VolumePolicy(1, 1, new VolumeLimits(500, 0, Duration.ZERO)));
        assertFollows();
        VolumeRow data = replica.volume("data").volume();
        replica.accept(
                new Command.ConfigureVolume(data.id(), data.policy(), new VolumePolicy(1, 1)));

        cycle(replica, primary);

        assertNames("--iops 500", warnings().getFirst());
    }

    @Test
    void aRefusedRenameIsRepeatedUntilTheNameIsFree() {
        assertFollows();
        replica.createVolume("taken");
        primary.accept(new Command.RenameVolume("data", "taken", true));
        cycle(replica, primary);
        cycle(replica, primary);
        assertNames("the name 'taken'", warnings().getFirst());

        replica.accept(new Command.RenameVolume("taken", "other", true));
        assertFollows();
    }
}
