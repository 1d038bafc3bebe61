package io.ashlar.ops.volume;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;

/**
 * Creates empty volumes and clones. Each call has one request id, so a retry makes no duplicate.
 */
public final class VolumeCreation {

    private final MetadataClient metadata;
    private final VolumeSettings given;
    private final Map<String, String> labels;
    private Optional<NewSource> source = Optional.empty();

    /**
     * Gives these settings and labels to the volumes that it creates. The settings override a
     * call's policy.
     */
    public VolumeCreation(
            MetadataClient metadata, VolumeSettings given, Map<String, String> labels) {
        this.metadata = metadata;
        this.given = given;
        this.labels = new TreeMap<>(labels);
        this.labels.putAll(given.toLabels());
    }

    /** Makes {@link #create} create volumes that read from this source, if there is one. */
    public VolumeCreation from(Optional<NewSource> wanted) {
        source = wanted;
        return this;
    }

    /** Generates a volume key, wrapped by the first master key in the file, if a file is given. */
    public static Optional<WrappedKey> newKey(Optional<Path> masterKeys) {
        return masterKeys.map(file -> MasterKeys.open(file).wrap(VolumeKey.random()));
    }

    /**
     * Generates a volume key under the cluster's master key, if it has one and the setting is on or
     * the key is {@code needed}. The leader does the same for a volume without a key, so only a
     * caller whose other choices depend on the key needs this.
     */
    public static Optional<WrappedKey> clusterKey(MetadataClient metadata, boolean needed) {
        EncryptionRow row = ClusterEncryption.state(metadata);
        return row.current()
                .filter(_ -> needed || row.required())
                .map(master -> WrappedKey.derived(master, UUID.randomUUID().toString()));
    }

    /** Creates a volume with the default block size. */
    public VolumeView create(String name, long sizeBytes, long extentBytes, VolumePolicy policy) {
        return create(name, sizeBytes, extentBytes, policy, VolumeRow.DEFAULT_BLOCK_BYTES);
    }

    /**
     * Creates a volume that reads as zeros.
     *
     * @param extentBytes the extent size; 0 for the default
     * @param blockBytes the logical block size for NVMe hosts
     */
    public VolumeView create(
            String name, long sizeBytes, long extentBytes, VolumePolicy base, int blockBytes) {
        VolumePolicy policy = given.applyTo(base);
        Command.CreateVolume command =
                new Command.CreateVolume(
                        UUID.randomUUID(),
                        name,
                        sizeBytes,
                        extentBytes,
                        policy,
                        blockBytes,
                        labels,
                        Map.of());
        VolumeSettings stored = given.in(VolumeSetting.Storage.TABLE).only(given::isSet);
        Command creation = command.withSettings(stored.toText());
        boolean compressed = VolumeCompression.of(labels) == VolumeCompression.ZSTD;
        Function<Command, VolumeView> submit = each -> submit(each, policy);
        return source.map(from -> from.create(metadata, creation, extentBytes, compressed, submit))
                .orElseGet(() -> submit.apply(creation));
    }

    /**
     * Creates a writable clone of a snapshot.
     *
     * @param sizeBytes the clone's size; 0 for the snapshot's size
     */
    public VolumeView createClone(
            SnapshotName parent, String name, long sizeBytes, VolumePolicy base) {
        VolumePolicy policy = VolumeSettings.of(base).overriddenBy(given).applyTo(base);
        Command.CloneSnapshot command =
                new Command.CloneSnapshot(
                                UUID.randomUUID(),
                                parent.volume(),
                                parent.snapshot(),
                                name,
                                sizeBytes,
                                policy)
                        .withLabels(labels);
        VolumeSettings stored =
                given.in(VolumeSetting.Storage.TABLE)
                        .only(setting -> given.isSet(setting) || setting.isInheritedByCopies());
        return submit(command.withSettings(stored.toText()), policy);
    }

    private VolumeView submit(Command command, VolumePolicy policy) {
        if (policy.allowsSingleCopy()) {
            VolumeSettingsChange.checkLeaderStoresSingleCopy(metadata);
        }
        return metadata.submit(command, Answer.Volume.class).view();
    }
}
