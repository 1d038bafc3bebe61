package io.ashlar.ops.volume;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeReference;
import io.ashlar.metadata.model.VolumeRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Rewraps volume keys with the current master key. The volume keys and the data do not change. */
public record KeyRewrap(MetadataClient metadata, MasterKeys keys) {

    /** Rewraps the key of one volume, which must be encrypted. */
    public List<String> one(String name) {
        List<String> done = List.of();
        while (done.isEmpty()) { // retry after a concurrent change
            done = rewrap(List.of(encrypted(name)));
        }
        return done;
    }

    private VolumeRow encrypted(String name) {
        VolumeRow row =
                VolumeReference.parse(name).isPresent()
                        ? new RecoverableVolumes(metadata).get(name).row()
                        : metadata.volumeOrRetained(name).volume();
        if (row.policy().key().isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID, "volume '%s' is not encrypted".formatted(name));
        }
        return row;
    }

    /**
     * Rewraps all volume keys that a selected master key wraps, including any created meanwhile.
     * Each pass unwraps all of its keys before it changes one.
     */
    public List<String> all(Predicate<MasterId> selected) {
        Set<String> done = new LinkedHashSet<>();
        List<VolumeRow> remaining = withOldMasterKey(selected);
        while (!remaining.isEmpty()) {
            done.addAll(rewrap(remaining));
            remaining = withOldMasterKey(selected);
        }
        return List.copyOf(done);
    }

    /** Lists the volumes whose keys are not wrapped by the current master key. */
    private List<VolumeRow> withOldMasterKey(Predicate<MasterId> selected) {
        return withData(metadata).stream()
                .filter(row ->
                        row.policy()
                                .key()
                                .map(WrappedKey::master)
                                .filter(master ->
                                        !master.equals(keys.current()) && selected.test(master))
                                .isPresent())
                .toList();
    }

    /** Lists all volumes, including the deleted ones that can be undeleted or have snapshots. */
    static List<VolumeRow> withData(MetadataClient metadata) {
        // The deleted ones are read before and after the others, so that neither a concurrent
        // deletion nor an undelete hides a volume.
        Map<VolumeId, VolumeRow> all = new LinkedHashMap<>();
        addRecoverable(metadata, all);
        metadata.volumePages()
                .withRetained()
                .all(false)
                .volumes()
                .forEach(row -> all.put(row.id(), row));
        addRecoverable(metadata, all);
        return List.copyOf(all.values());
    }

    private static void addRecoverable(MetadataClient metadata, Map<VolumeId, VolumeRow> to) {
        new RecoverableVolumes(metadata)
                .list("")
                .forEach(each -> to.put(each.row().id(), each.row()));
    }

    private List<String> rewrap(List<VolumeRow> volumes) {
        List<Command.ConfigureVolume> changes = volumes.stream().map(this::change).toList();
        List<String> done = new ArrayList<>();
        for (int i = 0; i < changes.size(); i++) {
            Answer answer = metadata.submit(changes.get(i));
            // After a concurrent change or deletion, the caller reads the volume again.
            if (!Rejections.is(answer, ErrorCode.CONFLICT)
                    && !Rejections.is(answer, ErrorCode.NOT_FOUND)) {
                Rejections.expect(answer, Answer.Volume.class);
                done.add(VolumeReference.of(volumes.get(i), /* hasName= */ true));
            }
        }
        return done;
    }

    private Command.ConfigureVolume change(VolumeRow row) {
        VolumePolicy now = row.policy();
        Optional<WrappedKey> next =
                now.key().map(key -> keys.wrap(keys.unwrap(key, "volume '" + row.name() + "'")));
        return new Command.ConfigureVolume(row.id(), now, now.withKey(next));
    }
}
