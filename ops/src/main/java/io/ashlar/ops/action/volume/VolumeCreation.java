package io.ashlar.ops.action.volume;

import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.VolumeKey;
import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Creates empty volumes and clones. Each call has one request id, so a retry makes no duplicate.
 */
public final class VolumeCreation {

    private final MetadataClient metadata;
    private final VolumeSettings given;
    private final Map<String, String> labels;
    private Optional<NewSource> source = Optional.empty();

    public VolumeCreation(MetadataClient metadata) {
        this(metadata, VolumeSettings.NONE, Map.of());
    }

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

    /** Creates a volume with the default block size. */
    public VolumeView create(String name, long sizeBytes, long extentBytes, VolumePolicy policy) {
        return create(name, sizeBytes, extentBytes, policy, VolumeRow.DEFAULT_BLOCK_BYTES);
    }

    /**
     * Creates a volume that reads as zeros.
     *
     * @param extentBytes the extent size; 0 for the default
     * @param blockBytes the logical block size for NVMe hosts
     * @throws StorageException {@code WRONG_VERSION} if the group would ignore a setting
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
                                Map.of())
                        .withLabels(labels);
        List<Setting> settings = mirrorRules(policy);
        if (blockBytes != VolumeRow.DEFAULT_BLOCK_BYTES) {
            settings.addFirst(
                    new Setting(
                            Feature.BLOCK_SIZES,
                            row -> row.blockBytes() == blockBytes,
                            () -> without(blockBytes + "-byte blocks")));
        }
        if (policy.key().isPresent()) {
            settings.addFirst(
                    new Setting(
                            Feature.ENCRYPTION,
                            row -> row.policy().key().equals(policy.key()),
                            () -> without("encrypted volumes")));
        }
        VolumeSettings stored = given.in(VolumeSetting.Storage.TABLE).only(given::isSet);
        Command creation =
                stored.isEmpty()
                        ? command
                        : new Command.CreateWithSettings(command, stored.toText());
        boolean compressed = VolumeCompression.of(labels) == VolumeCompression.ZSTD;
        Function<Command, VolumeView> submit = each -> submit(each, settings);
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
        return submit(
                stored.isEmpty()
                        ? command
                        : new Command.CloneWithSettings(command, stored.toText()),
                mirrorRules(policy));
    }

    /** A requested setting that an earlier version would ignore. */
    private record Setting(
            Feature feature, Predicate<VolumeRow> stored, Supplier<StorageException> refusal) {}

    private static List<Setting> mirrorRules(VolumePolicy policy) {
        List<Setting> settings = new ArrayList<>();
        if (policy.allowsSingleCopy()) {
            settings.add(
                    new Setting(
                            Feature.SINGLE_COPY,
                            row -> row.policy().allowsSingleCopy(),
                            VolumeSettingsChange::singleCopyIgnored));
        }
        if (policy.hasMirrorRules()) {
            settings.add(
                    new Setting(
                            Feature.MIRROR_RULES,
                            row -> row.policy().sameMirrorRules(policy),
                            VolumeSettingsChange::rulesIgnored));
        }
        return settings;
    }

    private static StorageException without(String what) {
        return new StorageException(
                ErrorCode.WRONG_VERSION,
                "the metadata group runs a version without " + what + ": upgrade it");
    }

    /**
     * Submits the command unless the leader lacks a setting's feature. The first release cannot
     * tell its level, and an older peer may become the leader after the query. A volume that was
     * created without a setting is therefore deleted again.
     */
    private VolumeView submit(Command command, List<Setting> settings) {
        VolumeLabels.requireSupport(metadata, labels);
        if (settings.isEmpty() || !metadata.mayIgnoreSettings()) {
            return metadata.submit(command, Answer.Volume.class).view();
        }
        Optional<Answer.Abilities> level =
                Rejections.ifSupported(
                        () -> metadata.ask(new Query.ShowFeatureLevel(), Answer.Abilities.class));
        for (Setting setting : settings) {
            if (level.isPresent() && level.get().events() < setting.feature().peerLevel()) {
                throw setting.refusal().get();
            }
        }
        VolumeView created = metadata.submit(command, Answer.Volume.class).view();
        for (Setting setting : settings) {
            if (!setting.stored().test(created.volume())) {
                metadata.submit(
                        new Command.DeleteVolume(created.volume().name(), false),
                        Answer.Done.class);
                throw setting.refusal().get();
            }
        }
        return created;
    }
}
