package io.ashlar.ops.backup.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.DiskIdentity;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.store.BackupDetails.Schedule;
import io.ashlar.ops.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;

/**
 * The root of a backup: the object that describes the backup and points to its block map. It is
 * stored as one frame with two JSON documents, the {@code Backup} and the {@code Extension}.
 * Earlier releases write and read only the first document.
 */
record Root(Backup backup, Extension extension) {
    /**
     * The second JSON document of a root. If a root has none, all values are read as zero or false.
     *
     * @param sequence a number higher than that of every backup that existed under this volume name
     *     when this backup began
     * @param timeline a number that increases when the cluster is found to have been rolled back to
     *     an earlier state, after which its snapshot ids and write positions repeat
     * @param full whether the backup shares no data with an earlier one
     * @param savedBytes in a checkpoint, the offset below which the map is complete
     * @param blockBytes the volume's logical block size; 0 stands for 512
     * @param labels the volume's labels
     * @param owner the word for a {@link BackupOwner}; null before release 0.3.0
     * @param volume the volume's other settings; null before release 0.3.0
     * @param schedule the schedule that made it; null for a manual backup, and before release 0.4.0
     * @param group the id of the snapshot's group, if it has one
     * @param groupSize the number of volumes whose snapshots were taken at one instant with this
     *     one, including it; 0 before release 0.4.0
     */
    record Extension(
            long sequence,
            int timeline,
            boolean full,
            long savedBytes,
            int blockBytes,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) Map<String, String> labels,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String owner,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable SavedVolume volume,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Schedule schedule,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) long group,
            @JsonInclude(JsonInclude.Include.NON_DEFAULT) int groupSize) {
        static final Extension NONE =
                new Extension(0, 0, false, 0, 0, Map.of(), null, null, null, 0, 0);

        Extension {
            labels = Labels.sorted(Objects.requireNonNullElse(labels, Map.of()));
            blockBytes = blockBytes == 0 ? VolumeRow.DEFAULT_BLOCK_BYTES : blockBytes;
        }

        private Extension with(long newSequence, int newTimeline, long saved) {
            return new Extension(
                    newSequence,
                    newTimeline,
                    full,
                    saved,
                    blockBytes,
                    labels,
                    owner,
                    volume,
                    schedule,
                    group,
                    groupSize);
        }
    }

    /**
     * Identifies a volume by cluster and id. Its name is not enough, because different volumes can
     * have the same name over time.
     */
    record Identity(String cluster, long volumeId) {}

    /** The order of one volume's backups, the oldest first. It does not depend on a clock. */
    static final Comparator<Root> OLDEST_FIRST =
            Comparator.comparingInt((Root root) -> root.extension.timeline)
                    .thenComparingLong(root -> root.backup.snapshotId())
                    .thenComparingLong(Root::sequence)
                    .thenComparing(Root::name);

    /** Merges lists by time. The order within each list stays, because it depends on no clock. */
    static List<Root> merge(Collection<List<Root>> lists) {
        PriorityQueue<List<Root>> rests =
                new PriorityQueue<>(
                        Comparator.comparingLong(rest -> rest.getFirst().backup.atMillis()));
        lists.stream()
                .filter(list -> !list.isEmpty())
                .forEach(list -> rests.add(List.copyOf(list)));
        List<Root> merged = new ArrayList<>();
        while (!rests.isEmpty()) {
            List<Root> rest = rests.remove();
            merged.add(rest.getFirst());
            if (rest.size() > 1) {
                rests.add(rest.subList(1, rest.size()));
            }
        }
        return merged;
    }

    static Identity identity(Backup backup) {
        return new Identity(backup.cluster(), backup.volumeId());
    }

    Identity identity() {
        return identity(backup);
    }

    String name() {
        return backup.name();
    }

    /** Returns the owner. If it is not known, any backup of the API may be a tenant's. */
    String owner() {
        BackupOwner presumed =
                BackupOwner.isNamedByJob(name()) ? BackupOwner.TENANT : BackupOwner.OPERATOR;
        return records(BackupOwner.UNKNOWN)
                ? presumed.word()
                : Objects.requireNonNullElse(extension.owner, presumed.word());
    }

    boolean records(BackupOwner owner) {
        return owner.word().equals(extension.owner);
    }

    /**
     * Returns what the volume shares with those that replace it; empty if the cluster is unknown.
     */
    Optional<DiskIdentity> disk() {
        return Optional.ofNullable(extension.volume)
                .flatMap(SavedVolume::adopted)
                .or(() ->
                        Optional.of(backup.cluster())
                                .filter(id -> !id.isEmpty())
                                .map(id ->
                                        new DiskIdentity(
                                                ClusterId.parse(id),
                                                new VolumeId(backup.volumeId()))));
    }

    Backups.Original settings() {
        Optional<SavedVolume> saved = Optional.ofNullable(extension.volume);

        return new Backups.Original(
                backup.volume(),
                extension.blockBytes,
                extension.labels,
                VolumeSettings.parseSaved(saved.map(SavedVolume::settings).orElse(Map.of()))
                        .with(VolumeSetting.COMPRESSION, VolumeCompression.of(extension.labels)),
                saved.map(SavedVolume::extentBytes).orElse(0L),
                saved.map(SavedVolume::schedules).orElse(List.of()).stream()
                        .map(SavedVolume.Schedule::toModel)
                        .toList(),
                disk(),
                saved.filter(SavedVolume::usedByHosts).isPresent());
    }

    /** Whether the volume was in a backup schedule with other volumes, to any store. */
    boolean hasGroupSchedule() {
        return extension.volume != null
                && extension.volume.schedules().stream()
                        .anyMatch(schedule -> schedule.shared() && !schedule.store().isEmpty());
    }

    Optional<Schedule> schedule() {
        return Optional.ofNullable(extension.schedule);
    }

    long sequence() {
        return extension.sequence;
    }

    int timeline() {
        return extension.timeline;
    }

    /** Returns a copy with another place in the order of a store's backups. */
    Root numbered(long sequence, int timeline) {
        return new Root(backup, extension.with(sequence, timeline, extension.savedBytes));
    }

    /** Returns a checkpoint whose map is complete below an offset. */
    Root savedBelow(long offset) {
        return new Root(backup, extension.with(extension.sequence, extension.timeline, offset));
    }

    /** Whether both are the same backup, although their maps may be in different places. */
    boolean isVersionOf(Backup other) {
        return backup.equals(other.at(backup.map()));
    }

    /**
     * Whether this is the final checkpoint of a backup with the given name, so that the command
     * that wrote it could still overwrite the root of that name.
     */
    boolean mayOverwrite(String root) {
        return extension.savedBytes == backup.size() && name().equals(root);
    }

    /** Returns a copy of this root that points to a different block map. */
    Root at(Place map) {
        return new Root(backup.at(map), extension);
    }

    void write(VolumeStore store, String object) {
        String text = Json.line(backup) + Json.line(extension);
        store.objects()
                .write(
                        object,
                        store.form().sealObject(object, text.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Decodes a root object.
     *
     * @throws StorageException {@code CORRUPT} if the object is damaged or was encrypted with a
     *     different key
     */
    static Root decode(PackForm form, String object, byte[] bytes) {
        try (JsonParser json = Json.MAPPER.createParser(form.openObject(object, bytes))) {
            Backup backup = Json.MAPPER.readValue(json, Backup.class);
            return new Root(
                    backup,
                    json.nextToken() == null
                            ? Extension.NONE
                            : Json.MAPPER.readValue(json, Extension.class));
        } catch (JacksonException e) {
            throw new StorageException(ErrorCode.CORRUPT, object + " is damaged", e);
        }
    }

    /** The readable checkpoints or pending roots among the listed objects, by object name. */
    static Map<String, Root> readAll(VolumeStore store, List<String> objects) {
        Map<String, Root> roots = new TreeMap<>();
        for (String object : objects) {
            VolumeStore.unlessDamaged(
                            () -> decode(store.form(), object, store.objects().read(object)))
                    .ifPresent(root -> roots.put(object, root));
        }
        return roots;
    }
}
