package io.ashlar.ops.backup.store;

import static io.ashlar.ops.backup.store.ModelBackups.prune;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.BackupTask;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.ObjectMapper;

/** Retention counts the backups of the operator and of tenants separately. */
class BackupOwnersTest {
    private static final String OF_API = "2026-12-27T04-37-13Z-0123abcd";

    private final ModelBackups model = new ModelBackups();

    private Backup create(String name, BackupOwner owner) {
        model.volume.write(0, 0, 1);
        ModelVolume.Snapshot snapshot = model.snapshot(name);
        snapshot.owner = owner;
        return model.backups().create(snapshot, name, false, _ -> {});
    }

    @Test
    void neitherDisplacesTheOther() {
        Stream.of("o1", "o2").forEach(name -> create(name, BackupOwner.OPERATOR));
        Stream.of("t1", "t2", "t3").forEach(name -> create(name, BackupOwner.TENANT));

        model.backups()
                .pruneAfter(
                        create(OF_API, BackupOwner.OPERATOR),
                        BackupTask.Keep.newest(2),
                        Set.of(9L));

        assertEquals(List.of("o2", "t2", "t3", OF_API), model.names());
        model.assertRestores("o2", "t2", "t3", OF_API);
    }

    @Test
    void aBackupThatAnEarlierReleasesApiMadeCountsAsATenants() {
        VolumeStore store = model.volumeStore();
        for (String name : List.of("o1", "o2", OF_API)) {
            new Root(create(name, BackupOwner.OPERATOR), Root.Extension.NONE)
                    .write(store, store.root(name));
        }

        assertEquals(List.of("o1"), prune(model.backups(), ModelVolume.NAME, 1).deleted());
    }

    @Test
    void theOwnerAndTheSettingsKeepTheirStoredForm() throws IOException {
        String stored =
                """
                {"sequence":1,"timeline":0,"full":true,"savedBytes":0,"blockBytes":512,"owner":"tenant",\
                "volume":{"extentBytes":1048576,"settings":{"deleteProtection":"true","mirrors":"4"},\
                "identity":"","usedByHosts":true,"schedules":[{"everySeconds":60,\
                "atSeconds":7,"keepSnapshots":0,"store":"/s","keyFile":"/k","keepBackups":{"last":1,"hourly":2,\
                "daily":3,"weekly":4,"monthly":5},"drillSeconds":90,"derived":false,"shared":true,"restricted":true}]},\
                "schedule":{"id":9,"everySeconds":60},"group":5,"groupSize":2}\
                """;
        ObjectMapper json = Json.MAPPER;
        Root.Extension read = json.readValue(stored, Root.Extension.class);

        assertEquals(stored, json.writeValueAsString(read));
        SavedVolume.Schedule schedule =
                Objects.requireNonNull(read.volume()).schedules().getFirst();
        assertEquals(schedule, SavedVolume.Schedule.of(schedule.toModel()));
    }

    @Test
    void aSchedulePrunesOnlyItsOwnBackups() {
        VolumeStore store = model.volumeStore();
        new Root(create("earlier", BackupOwner.UNKNOWN), Root.Extension.NONE)
                .write(store, store.root("earlier"));
        createAt("manual", 0, Optional.empty());
        createAt("foreign", 0, Optional.of(new BackupDetails.Schedule(8, 60)));
        create("s1", BackupOwner.OPERATOR);

        model.backups()
                .pruneAfter(
                        create("s2", BackupOwner.OPERATOR),
                        BackupTask.Keep.newest(1),
                        Set.of(8L, 9L));

        assertEquals(List.of("earlier", "manual", "foreign", "s2"), model.names());
        model.assertRestores("earlier", "manual", "foreign", "s2");
    }

    @Test
    void aScheduleSucceedsARemovedOneOfTheSameOwner() {
        create("tenant", BackupOwner.UNKNOWN);
        create("operator", BackupOwner.OPERATOR);
        create("latest", BackupOwner.UNKNOWN);
        Backup made = createAt("new", -13, Optional.of(new BackupDetails.Schedule(10, 60)));

        model.backups().pruneAfter(made, BackupTask.Keep.newest(1), Set.of(10L));

        assertEquals(List.of("tenant", "latest", "new"), model.names());
    }

    @Test
    void theFrequentBackupsOfAFormerPeriodDoNotDisplaceOlderOnes() {
        var hourly = Optional.of(new BackupDetails.Schedule(9, 3600));
        for (int hoursAgo : List.of(72, 48, 26, 25, 24)) {
            createAt("h" + hoursAgo, hoursAgo, hourly);
        }
        Backup daily = createAt("daily", 0, Optional.of(new BackupDetails.Schedule(9, 86_400)));

        model.backups().pruneAfter(daily, BackupTask.Keep.newest(3), Set.of(9L));

        assertEquals(List.of("h48", "h25", "h24", "daily"), model.names());
    }

    private Backup createAt(String name, int hoursAgo, Optional<BackupDetails.Schedule> schedule) {
        Instant noon = MemoryStore.START.truncatedTo(ChronoUnit.DAYS).minus(12, ChronoUnit.HOURS);
        ModelVolume.Snapshot snapshot =
                model.snapshot(
                        name, model.volume.write(0, 0, 1), noon.minus(hoursAgo, ChronoUnit.HOURS));
        snapshot.schedule = schedule;
        return model.backups().create(snapshot, name, false, _ -> {});
    }

    @Test
    void theOperatorsPruneDoesNotCountTheBackupsOfAnUnprotectedSchedule() {
        Stream.of("o1", "o2", "o3").forEach(name -> create(name, BackupOwner.OPERATOR));
        Stream.of("s1", "s2", "s3").forEach(name -> create(name, BackupOwner.UNKNOWN));

        assertEquals(List.of("o1", "s1"), prune(model.backups(), ModelVolume.NAME, 2).deleted());
        model.assertRestores("o2", "o3", "s2", "s3");
    }
}
