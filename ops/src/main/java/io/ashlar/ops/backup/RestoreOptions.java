package io.ashlar.ops.backup;

import io.ashlar.common.crypt.WrappedKey;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Labels;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.volume.VolumeCreation;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What the caller of a restore asks of a new volume. Everything else comes from the backup.
 *
 * @param key the key of an encrypted volume
 * @param blockBytes the logical block size, instead of the saved one
 * @param labels the labels that the volume has from its creation
 */
public record RestoreOptions(
        Caller caller,
        VolumeSettings settings,
        Optional<WrappedKey> key,
        Optional<Integer> blockBytes,
        Map<String, String> labels) {

    /** Decides what the volume may inherit. */
    public enum Caller {
        OPERATOR,
        /** It cannot set an administrator's schedules. */
        TENANT,
        /** The CSI driver, which sets the schedules of the claim's class. */
        CSI
    }

    /** Returns options without labels, and with the saved block size. */
    public static RestoreOptions of(
            Caller caller, VolumeSettings settings, Optional<WrappedKey> key) {
        return new RestoreOptions(caller, settings, key, Optional.empty(), Map.of());
    }

    /**
     * Returns the options for finishing a restore, as far as its new volume shows the original
     * ones.
     */
    static RestoreOptions toFinish(Caller caller, VolumeRow volume) {
        boolean ofClaim = volume.labels().containsKey(ClaimName.RESTORING_LABEL);
        return new RestoreOptions(
                ofClaim ? Caller.CSI : caller,
                ofClaim ? VolumeSettings.of(volume) : VolumeSettings.NONE,
                volume.policy().key(),
                Optional.empty(),
                volume.labels());
    }

    /**
     * Gives a new volume a key of the cluster, if it has none and the backup or the setting needs
     * one.
     */
    public RestoreOptions withClusterKey(MetadataClient cluster, String volume, Backup backup) {
        return key.isPresent() || cluster.findVolume(volume).isPresent()
                ? this
                : new RestoreOptions(
                        caller,
                        settings,
                        VolumeCreation.clusterKey(cluster, backup.encrypted()),
                        blockBytes,
                        labels);
    }

    RestoreOptions withLabel(String name, String value) {
        Map<String, String> all = new TreeMap<>(labels);
        all.put(name, value);
        return new RestoreOptions(caller, settings, key, blockBytes, all);
    }

    /** Adds the label that marks a new volume until this request has completed it. */
    RestoreOptions markedBy(UUID request) {
        return withLabel(Labels.RESTORING, request.toString());
    }

    /** Applies the caller's settings to a saved policy, whose numbers yield to them. */
    VolumePolicy applyTo(VolumePolicy saved) {
        int needed =
                Math.max(
                        (int) settings.get(VolumeSetting.MIN_IN_SYNC),
                        (int) settings.get(VolumeSetting.MIN_COPIES));
        return VolumeSettings.of(saved)
                .withMirrors(Math.max(needed, saved.mirrors()))
                .overriddenBy(settings)
                .applyTo(saved)
                .withKey(key);
    }
}
