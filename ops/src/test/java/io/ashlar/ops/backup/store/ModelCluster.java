package io.ashlar.ops.backup.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.BackupTask;
import io.ashlar.metadata.model.DiskIdentity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A cluster of {@link ModelVolume}s that uses a store as the runners and {@code restore-all} do.
 * All clusters have the store's clock.
 */
final class ModelCluster {
    private static final String STORE = "/store";
    private static final ClusterRecord.Settings SETTINGS =
            new ClusterRecord.Settings(0, 600, 0, false);

    /** A volume, which keeps its id when it is renamed. */
    record Disk(long id, DiskIdentity identity, ModelVolume data) {}

    final ClusterId id;
    final SortedMap<String, Disk> volumes = new TreeMap<>();

    /** The ids of the volumes of each backup schedule. */
    final List<List<Long>> schedules = new ArrayList<>();

    List<ClusterRecord.Tenant> tenants = List.of();
    List<ClusterRecord.Receiver> receivers = List.of();

    private final ModelBackups model;
    private final Map<String, ModelVolume.Snapshot> sources;
    private final Set<Long> backedUp = new HashSet<>();
    private long nextId = 1;

    /** {@code sources} gets the snapshot of each backup, and is shared by all clusters. */
    ModelCluster(ModelBackups model, int number, Map<String, ModelVolume.Snapshot> sources) {
        this.id = new ClusterId(new UUID(number, number));
        this.model = model;
        this.sources = sources;
    }

    ModelCluster(ModelBackups model, int number) {
        this(model, number, new HashMap<>());
    }

    ModelCluster another(int number) {
        return new ModelCluster(model, number, sources);
    }

    /** Creates volumes that have data and share a schedule. */
    void create(String... names) {
        List<Long> ids = new ArrayList<>();
        for (String name : names) {
            long volume = nextId++;
            DiskIdentity identity = new DiskIdentity(id, new VolumeId(volume));
            add(name, new Disk(volume, identity, new ModelVolume(id, volume).write(0, 0, 3)));
            ids.add(volume);
        }
        schedules.add(ids);
    }

    private void add(String name, Disk disk) {
        disk.data.name = name;
        volumes.put(name, disk);
    }

    /** Replaces a volume as the restore of one of its backups by name does. */
    void replace(String name, Backup from) {
        DiskIdentity identity = volume(name).identity;
        delete(name);
        schedules.add(new ArrayList<>(List.of(nextId)));
        add(name, new Disk(nextId, identity, ModelVolume.restored(id, nextId, checked(from))));
        nextId++;
    }

    Disk volume(String name) {
        return Objects.requireNonNull(volumes.get(name));
    }

    void rename(String name, String other) {
        add(other, Objects.requireNonNull(volumes.remove(name)));
    }

    void delete(String name) {
        long volume = Objects.requireNonNull(volumes.remove(name)).id;
        schedules.forEach(ids -> ids.remove(volume));
        schedules.removeIf(List::isEmpty);
    }

    Instant tick() {
        model.store.advance(Duration.ofSeconds(2));
        return model.store.instant();
    }

    ClusterRecord record() {
        return new ClusterRecord(
                SETTINGS,
                volumes.entrySet().stream()
                        .map(each ->
                                new ClusterRecord.Volume(
                                        each.getValue().id,
                                        each.getKey(),
                                        each.getValue().identity.toString(),
                                        Map.of(),
                                        Map.of(),
                                        false,
                                        backedUp.contains(each.getValue().id)))
                        .toList(),
                schedules.stream()
                        .map(ids -> new ClusterRecord.Schedule(List.copyOf(ids), schedule(ids)))
                        .toList(),
                List.of(),
                tenants,
                receivers,
                List.of());
    }

    private static SavedVolume.Schedule schedule(List<Long> ids) {
        return new SavedVolume.Schedule(
                60, 0, 0, STORE, "", BackupTask.Keep.ALL, 0, false, ids.size() > 1, false, null);
    }

    void saveRecord() {
        saveRecord(model.backups());
    }

    private void saveRecord(Backups backups) {
        assertTrue(
                backups.records(id.toString())
                        .save(new ClusterRecords.Version(tick().toEpochMilli(), STORE, record())));
    }

    /** Returns the names of the volumes in the schedule of this one. */
    List<String> group(String name) {
        Set<Long> ids = Set.copyOf(scheduleOf(name));
        return volumes.keySet().stream().filter(each -> ids.contains(volume(each).id)).toList();
    }

    private List<Long> scheduleOf(String name) {
        return schedules.stream()
                .filter(ids -> ids.contains(volume(name).id))
                .findAny()
                .orElseThrow();
    }

    /** Runs a volume's schedule. */
    List<Backup> backUp(String name) {
        return backUp(name, Integer.MAX_VALUE);
    }

    /** Runs a volume's schedule, which fails after it has saved this many volumes. */
    List<Backup> backUp(String name, int saved) {
        Instant time = tick();
        List<String> group = group(name);
        SavedVolume.Schedule schedule = schedule(scheduleOf(name));
        List<Backup> made = new ArrayList<>();
        for (String each : group.subList(0, Math.min(saved, group.size()))) {
            Disk disk = volume(each);
            ModelVolume.Snapshot snapshot = disk.data.snapshot(time, group.size());
            String adopted =
                    disk.identity.equals(new DiskIdentity(id, new VolumeId(disk.id)))
                            ? ""
                            : disk.identity.toString();
            snapshot.settings =
                    Optional.of(new SavedVolume(0, Map.of(), adopted, false, List.of(schedule)));
            made.add(model.backups().create(snapshot, Backups.nameAt(time), false, _ -> {}));
            sources.put(made.getLast().fullName(), snapshot);
            backedUp.add(disk.id);
        }
        saveRecord();
        return made;
    }

    Backup backUpManually(String name) {
        ModelVolume.Snapshot snapshot = volume(name).data.snapshot(tick(), 1);
        snapshot.schedule = Optional.empty();
        return model.backups().create(snapshot, "manual", false, _ -> {});
    }

    /** Runs a volume's schedule with a retention, and returns the deleted backups. */
    List<String> backUpAndKeep(String name, int keep) {
        return prune(backUp(name), keep);
    }

    List<String> prune(List<Backup> made, int keep) {
        return made.stream()
                .flatMap(backup ->
                        model
                                .backups()
                                .pruneAfter(backup, BackupTask.Keep.newest(keep), Set.of(9L))
                                .deleted()
                                .stream()
                                .map(deleted -> backup.volume() + "@" + deleted))
                .toList();
    }

    RestorePlan plan(Optional<ModelCluster> from, Optional<Instant> at) {
        return model.backups()
                .planRestore(
                        new RestorePlan.Scope(
                                "", Set.of(), from.map(other -> other.id.toString()), at),
                        id);
    }

    RestorePlan plan() {
        return plan(Optional.empty(), Optional.empty());
    }

    /** Returns the backup of each volume that a plan restores. */
    static Map<String, Backup> chosen(RestorePlan plan) {
        Map<String, Backup> chosen = new TreeMap<>();
        for (RestorePlan.Volume volume : plan.volumes()) {
            if (volume.choice() instanceof RestorePlan.Restorable(Backup backup, _, _)) {
                assertNull(chosen.put(volume.name(), backup));
            }
        }
        return chosen;
    }

    /** Restores the volumes of a plan, and checks their data. */
    void restore(RestorePlan plan, boolean trial) {
        tick();

        Map<Long, Long> newIds = new HashMap<>();
        for (RestorePlan.Volume volume : plan.volumes()) {
            if (volume.choice() instanceof RestorePlan.Restorable(Backup backup, _, _)) {
                ModelVolume.Snapshot source = checked(backup);
                DiskIdentity identity = volume.disk().orElseThrow();
                newIds.put(volume.id(), nextId);
                add(
                        volume.name(),
                        new Disk(nextId, identity, ModelVolume.restored(id, nextId, source)));
                nextId++;
            }
        }
        for (ClusterRecord.Schedule schedule : plan.record().orElseThrow().content().schedules()) {
            schedules.add(
                    new ArrayList<>(
                            schedule.volumes().stream()
                                    .flatMap(old -> Stream.ofNullable(newIds.get(old)))
                                    .toList()));
        }
        schedules.removeIf(List::isEmpty);
        if (!trial) {
            takeOver(plan, model.backups());
        }
    }

    /** Makes the changes in the store with which a restore ends. */
    void takeOver(RestorePlan plan, Backups backups) {
        long now = model.store.instant().toEpochMilli();
        chosen(plan)
                .forEach((name, backup) ->
                        backups.takeovers()
                                .takeOver(
                                        id.toString(),
                                        new VolumeId(volume(name).id),
                                        plan.cluster(),
                                        backup.cluster().equals(plan.cluster())
                                                ? backup.volumeId()
                                                : planned(plan, name),
                                        volume(name).identity,
                                        backup.atMillis(),
                                        now));
        saveRecord(backups);
        backups.takeovers().succeed(id.toString(), plan.cluster(), now);
    }

    private static long planned(RestorePlan plan, String name) {
        return plan.volumes().stream()
                .filter(volume ->
                        volume.name().equals(name)
                                && volume.choice() instanceof RestorePlan.Restorable)
                .findAny()
                .orElseThrow()
                .id();
    }

    ModelVolume.Snapshot source(String backup) {
        return Objects.requireNonNull(sources.get(backup));
    }

    /** Returns the snapshot of a backup, which must restore to it. */
    ModelVolume.Snapshot checked(Backup backup) {
        ModelVolume.Snapshot source = source(backup.fullName());
        ModelVolume.Restored restored = new ModelVolume.Restored();
        model.backups().restoreTo(backup, restored, false, _ -> {});
        assertEquals(source.content(), restored.content(), backup::fullName);
        return source;
    }
}
