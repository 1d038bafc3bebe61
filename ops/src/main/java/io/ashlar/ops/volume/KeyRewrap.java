package io.ashlar.ops.volume;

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
     * Rewraps the keys of all encrypted volumes, including any created meanwhile. Each pass unwraps
     * all of its keys before it changes one.
     */
    public List<String> all() {
        Set<String> done = new LinkedHashSet<>();
        List<VolumeRow> remaining = withOldMasterKey();
        while (!remaining.isEmpty()) {
            done.addAll(rewrap(remaining));
            remaining = withOldMasterKey();
        }
        return List.copyOf(done);
    }

    /** Lists the volumes whose keys are not wrapped by the current master key. */
    private List<VolumeRow> withOldMasterKey() {
        // The deleted ones are read before and after the others, so that neither a concurrent
        // deletion nor an undelete hides a volume.
        Map<VolumeId, VolumeRow> all = new LinkedHashMap<>();
        addRecoverable(all);
        metadata.volumePages()
                .withRetained()
                .all(false)
                .volumes()
                .forEach(row -> all.put(row.id(), row));
        addRecoverable(all);
        return all.values().stream()
                .filter(row ->
                        row.policy()
                                .key()
                                .filter(key -> !key.master().equals(keys.current()))
                                .isPresent())
                .toList();
    }

    private void addRecoverable(Map<VolumeId, VolumeRow> to) {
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
