package io.ashlar.ops.action;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Creates empty volumes and clones. Each call has one request id, so a retry makes no duplicate.
 */
public final class VolumeCreation {

    private final MetadataRequests metadata;
    private final Map<String, String> labels;

    public VolumeCreation(MetadataRequests metadata) {
        this(metadata, Map.of());
    }

    /** Gives these labels to the volumes that it creates. */
    public VolumeCreation(MetadataRequests metadata, Map<String, String> labels) {
        this.metadata = metadata;
        this.labels = labels;
    }

    /** Generates a volume key, wrapped by the first master key in the file, if a file is given. */
    public static Optional<WrappedKey> newKey(Optional<Path> masterKeys) {
        return masterKeys.map(file -> MasterKeys.open(file).wrap(VolumeKey.random()));
    }

    /** Creates a volume with the default block size. */
    public VolumeView create(String name, long sizeBytes, long extentBytes, VolumePolicy policy) {
        return create(name, sizeBytes, extentBytes, policy, VolumeRow.DEFAULT_BLOCK_BYTES);
    }

    /**
     * Creates a volume that reads as zeros. A metadata group of an earlier version ignores the
     * volume key, the block size or the rules for the mirrors, and creates a volume without them;
     * this method then deletes that volume again.
     *
     * @param extentBytes the extent size; 0 for the default
     * @param blockBytes the logical block size for NVMe hosts
     * @throws StorageException {@code WRONG_VERSION} if the group ignored a setting
     */
    public VolumeView create(
            String name, long sizeBytes, long extentBytes, VolumePolicy policy, int blockBytes) {
        Command command =
                new Command.CreateVolume(
                                UUID.randomUUID(), name, sizeBytes, extentBytes, policy, blockBytes)
                        .withLabels(labels);
        VolumeView created = metadata.submit(command, Answer.Volume.class).view();
        if (!metadata.mayIgnoreSettings()) {
            return created;
        }
        if (!created.volume().policy().key().equals(policy.key())) {
            metadata.submit(new Command.DeleteVolume(name, false), Answer.Done.class);
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "the metadata group runs a version without encrypted volumes: upgrade it");
        }
        if (created.volume().blockBytes() != blockBytes) {
            metadata.submit(new Command.DeleteVolume(name, false), Answer.Done.class);
            throw new StorageException(
                    ErrorCode.WRONG_VERSION,
                    "the metadata group runs a version without %d-byte blocks: upgrade it"
                            .formatted(blockBytes));
        }
        return checkRules(created, policy);
    }

    /**
     * Creates a writable clone of a snapshot.
     *
     * @param sizeBytes the clone's size; 0 for the snapshot's size
     */
    public VolumeView createClone(
            SnapshotName parent, String name, long sizeBytes, VolumePolicy policy) {
        Command command =
                new Command.CloneSnapshot(
                                UUID.randomUUID(),
                                parent.volume(),
                                parent.snapshot(),
                                name,
                                sizeBytes,
                                policy)
                        .withLabels(labels);
        return checkRules(metadata.submit(command, Answer.Volume.class).view(), policy);
    }

    private VolumeView checkRules(VolumeView created, VolumePolicy requested) {
        if (metadata.mayIgnoreSettings() && !created.volume().policy().sameMirrorRules(requested)) {
            metadata.submit(
                    new Command.DeleteVolume(created.volume().name(), false), Answer.Done.class);
            throw VolumePolicyChange.rulesIgnored();
        }
        return created;
    }
}
