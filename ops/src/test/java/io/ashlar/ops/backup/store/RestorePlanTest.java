package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.failureMessage;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DiskIdentity;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A restore never guesses between clusters, volumes or instants. */
class RestorePlanTest {
    private static final ClusterId OLD = ModelVolume.CLUSTER;
    private static final ClusterId NEW = new ClusterId(new UUID(2, 2));
    private static final SavedVolume.Schedule SHARED =
            new SavedVolume.Schedule(
                    60, 0, 0, "/store", "", BackupTask.Keep.ALL, 0, false, true, false, null);

    private final ModelBackups model = new ModelBackups();
    private final ModelVolume data = volume(OLD, 1, "data");
    private final ModelVolume log = volume(OLD, 2, "log");
    private final ModelVolume index = volume(OLD, 3, "index");
    private List<SavedVolume.Schedule> schedules = List.of(SHARED);
    private String identity = "";
    private Instant time = MemoryStore.START;

    private static ModelVolume volume(ClusterId cluster, long id, String name) {
        ModelVolume volume = new ModelVolume(cluster, id);
        volume.name = name;
        return volume;
    }

    /** Backs up some volumes of a snapshot group. Earlier releases recorded its size as 0. */
    private void backUp(String name, int groupSize, ModelVolume... volumes) {
        time = time.plusSeconds(1);
        for (ModelVolume volume : volumes) {
            ModelVolume.Snapshot snapshot = volume.write(0, 0, 1).snapshot(time, groupSize);
            snapshot.settings =
                    Optional.of(new SavedVolume(0, Map.of(), identity, false, schedules));
            if (name.equals("manual")) {
                snapshot.schedule = Optional.empty();
            }
            model.backups().create(snapshot, name, false, _ -> {});
        }
    }

    private RestorePlan plan(String prefix, Optional<ClusterId> cluster) {
        return model.backups()
                .planRestore(
                        new RestorePlan.Scope(
                                prefix,
                                Set.of(),
                                cluster.map(ClusterId::toString),
                                Optional.empty()),
                        NEW);
    }

    private RestorePlan.Choice choice(String volume) {
        return plan(volume, Optional.empty()).volumes().getFirst().choice();
    }

    private RestorePlan.Restorable restorable(String volume) {
        return assertInstanceOf(RestorePlan.Restorable.class, choice(volume));
    }

    private String refusal(String volume) {
        return assertInstanceOf(RestorePlan.Missing.class, choice(volume)).reason();
    }

    private List<String> chosen(String... volumes) {
        return Stream.of(volumes).map(volume -> restorable(volume).backup().name()).toList();
    }

    @Test
    void aGroupGetsItsCommonInstantAndTheNewerBackupIsNamed() {
        backUp("both", 2, data, log);
        backUp("manual", 1, log);

        assertEquals(List.of("both", "both"), chosen("data", "log"));
        assertContains(restorable("log").remark(), "log@manual is passed over");
    }

    @Test
    void soDoesAGroupOfAnEarlierRelease() {
        backUp("both", 0, data, log);
        backUp("manual", 0, log);

        assertEquals(List.of("both", "both"), chosen("data", "log"));
    }

    @Test
    void aVolumesOwnScheduleCountsAlthoughItHasAGroupInAnotherStore() {
        backUp("both", 2, data, log);
        backUp("own", 1, data, log);

        assertEquals(List.of("own", "own"), chosen("data", "log"));
    }

    @Test
    void aRunThatSavedOnlySomeVolumesIsPassedOver() {
        backUp("all", 3, data, log, index);
        backUp("partial", 3, data, log);

        assertEquals(List.of("all", "all", "all"), chosen("data", "log", "index"));
    }

    @Test
    void aGroupWithoutACompleteRunIsRefused() {
        backUp("first", 2, data);
        backUp("second", 2, log);

        assertContains(refusal("data"), "backup restore data@first");
    }

    @Test
    void aFormerMemberDoesNotHoldTheOthersBackAndIsRefused() {
        backUp("three", 3, data, log, index);
        backUp("two", 2, data, log);

        assertEquals(List.of("two", "two"), chosen("data", "log"));
        assertContains(refusal("index"), "backup restore index@three");
    }

    @Test
    void aManualGroupIsNotRestoredToTwoInstants() {
        schedules = List.of();
        backUp("both", 2, data, log);
        backUp("manual", 1, log);

        assertContains(refusal("data"), "log@manual is later");
    }

    @Test
    void severalClustersNeedAChoiceEvenIfTheirNamesDiffer() {
        backUp("old", 1, data);
        backUp("other", 1, volume(new ClusterId(new UUID(3, 3)), 1, "log"));

        assertContains(failureMessage(() -> plan("", Optional.empty())), "--cluster ID");
        assertContains(failureMessage(() -> plan("", Optional.of(NEW))), "no such backup");
        assertEquals(
                List.of("data"),
                plan("", Optional.of(OLD)).volumes().stream()
                        .map(RestorePlan.Volume::name)
                        .toList());
    }

    @Test
    void aRestoredVolumeSucceedsItsOriginalOnlyInItsOwnCluster() {
        backUp("original", 1, data);
        identity = new DiskIdentity(OLD, new VolumeId(1)).toString();
        backUp("restored", 1, volume(NEW, 7, "data"));
        Backups backups = model.backups();

        assertEquals("restored", backups.find("data", Optional.empty(), Optional.of(NEW)).name());
        assertContains(
                failureMessage(() -> backups.find("data", Optional.empty(), Optional.of(OLD))),
                "data@original (volume 1 of this cluster)");
    }

    @Test
    void aVolumeThatWasCreatedAgainIsRefused() {
        backUp("full", 1, data);
        backUp("empty", 1, volume(OLD, 7, "data"));

        assertContains(refusal("data"), "data@full");
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }
}
