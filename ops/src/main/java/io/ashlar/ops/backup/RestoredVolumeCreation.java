package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.volume.InitialCopies;
import io.ashlar.ops.volume.NewSource;
import io.ashlar.ops.volume.VolumeCreation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Creates the empty volume for a restore, with the settings of the saved volume. A saved setting
 * that this cluster cannot provide is dropped with a warning, so that the data can be restored
 * anywhere. One that the caller has asked for is never dropped.
 */
final class RestoredVolumeCreation {
    private static final Set<ErrorCode> UNSUITABLE =
            Set.of(
                    ErrorCode.UNPLACEABLE,
                    ErrorCode.NO_SPACE,
                    ErrorCode.OVER_QUOTA,
                    ErrorCode.WRONG_VERSION);

    private final MetadataClient cluster;
    private final Backup backup;
    private final Backups.Original saved;
    private final RestoreOptions options;
    private final Consumer<String> warnings;

    /** Why each of the policies that were tried is unsuitable. */
    private final List<String> refusals = new ArrayList<>();

    private Optional<NewSource> source = Optional.empty();

    RestoredVolumeCreation(
            MetadataClient cluster,
            Backup backup,
            Backups.Original saved,
            RestoreOptions options,
            Consumer<String> warnings) {
        this.cluster = cluster;
        this.backup = backup;
        this.saved = saved;
        this.options = options;
        this.warnings = warnings;
    }

    /** Makes the volume read from this source, instead of being empty. */
    RestoredVolumeCreation from(NewSource wanted) {
        source = Optional.of(wanted);
        return this;
    }

    VolumeRow run(String name, long sizeBytes) {
        List<VolumePolicy> policies = policies();
        if (backup.encrypted() && policies.getFirst().key().isEmpty()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "volume '%s' was encrypted when it was saved: add --master-key FILE to encrypt the new one"
                            .formatted(backup.volume()));
        }
        while (true) {
            try {
                VolumeRow volume = create(name, sizeBytes, policies.get(refusals.size()));
                if (!refusals.isEmpty()) {
                    String placement =
                            VolumeSettings.of(policies.getFirst())
                                    .only(setting -> !Inheritance.followsCopy(setting))
                                    .toOptions();
                    warnings.accept(
                            "volume '%s' does not have the saved placement (%s): when the cluster allows it, run 'ashlar volume set %s %s'"
                                    .formatted(name, refusals.getFirst(), name, placement));
                }
                return volume;
            } catch (StorageException e) {
                refusals.add(String.valueOf(e.getMessage()));
                if (!UNSUITABLE.contains(e.code()) || refusals.size() == policies.size()) {
                    throw e;
                }
            }
        }
    }

    /**
     * Prepares another {@link #run} after the data did not fit the created volume. Returns false if
     * no policy is left that has fewer mirrors or more devices to choose from.
     */
    boolean relaxAfter(StorageException failure) {
        List<VolumePolicy> policies = policies();
        if (failure.code() != ErrorCode.NO_SPACE || refusals.size() == policies.size()) {
            return false;
        }
        VolumePolicy failed = policies.get(refusals.size());
        for (VolumePolicy next : policies.subList(refusals.size(), policies.size())) {
            if (next.mirrors() < failed.mirrors()
                    || !next.deviceClass().equals(failed.deviceClass())
                    || next.strictZones() != failed.strictZones()) {
                return true;
            }
            refusals.add(String.valueOf(failure.getMessage()));
        }
        return false;
    }

    /**
     * Returns the policies to try, the closest first. The saved I/O limits would slow the restore,
     * so {@link Inheritance} sets them afterwards.
     */
    private List<VolumePolicy> policies() {
        VolumePolicy exact =
                saved.settings()
                        .applyTo(VolumeSettings.DEFAULT_POLICY)
                        .withLimits(VolumeLimits.NONE);
        VolumePolicy anyClass = exact.withDeviceClass(Optional.empty());
        VolumePolicy anywhere = anyClass.withStrictZones(false);
        VolumePolicy fewer =
                anywhere.withMirrors(
                        Math.min(exact.mirrors(), VolumeSettings.DEFAULT_POLICY.mirrors()));
        List<VolumePolicy> relaxed =
                Stream.of(
                                anyClass,
                                exact.withStrictZones(false),
                                anywhere,
                                fewer,
                                fewer.withMinCopies(0))
                        .filter(policy -> !policy.equals(exact))
                        .toList();
        return Stream.of(
                        Stream.of(exact),
                        relaxed.stream().map(RestoredVolumeCreation::withAtLeastDefaultMirrors),
                        relaxed.stream())
                .flatMap(policies -> policies)
                .map(options::applyTo)
                .distinct()
                .toList();
    }

    /** Fewer mirrors may have been enough only with the saved device class or zones. */
    private static VolumePolicy withAtLeastDefaultMirrors(VolumePolicy policy) {
        return policy.withMirrors(
                Math.max(policy.mirrors(), VolumeSettings.DEFAULT_POLICY.mirrors()));
    }

    private VolumeRow create(String name, long sizeBytes, VolumePolicy policy) {
        // A protected volume could not be deleted if the restore fails.
        VolumeSettings given =
                options.settings().only(setting -> setting != VolumeSetting.DELETE_PROTECTION);
        VolumeSettings compression = saved.settings().in(VolumeSetting.Storage.LABEL);
        if (given.has(VolumeSetting.COMPRESSION) || !compression.isSet(VolumeSetting.COMPRESSION)) {
            return create(name, sizeBytes, policy, given);
        }
        String obstacle = "it is encrypted";
        if (policy.key().isEmpty()) {
            try {
                return create(name, sizeBytes, policy, given.with(compression));
            } catch (StorageException e) {
                if (e.code() != ErrorCode.WRONG_VERSION) {
                    throw e;
                }
                obstacle = String.valueOf(e.getMessage());
            }
        }
        VolumeRow plain = create(name, sizeBytes, policy, given);
        warnings.accept("volume '%s' will not be compressed: %s".formatted(name, obstacle));
        return plain;
    }

    private VolumeRow create(
            String name, long sizeBytes, VolumePolicy policy, VolumeSettings settings) {
        // A larger volume could need too many extents of the saved size.
        long extentBytes = sizeBytes == backup.size() ? saved.extentBytes() : 0;
        VolumeView created =
                new VolumeCreation(cluster, settings, options.labels())
                        .from(source)
                        .create(
                                name,
                                sizeBytes,
                                extentBytes,
                                policy,
                                options.blockBytes().orElse(saved.blockBytes()));
        InitialCopies.warning(created).ifPresent(warnings);
        return created.volume();
    }
}
