package io.ashlar.ops.action.backup;

import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * What the caller of a restore asks of a new volume. Everything else comes from the backup.
 *
 * @param policy applies the caller's settings, including a key, to the saved policy
 * @param blockBytes the logical block size, instead of the saved one
 * @param labels the labels that the volume has from its creation
 */
public record RestoreOptions(
        Caller caller,
        UnaryOperator<VolumePolicy> policy,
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

    /** Returns options that override only the policy. */
    public static RestoreOptions of(Caller caller, UnaryOperator<VolumePolicy> policy) {
        return new RestoreOptions(caller, policy, Optional.empty(), Map.of());
    }

    /**
     * Returns the options for finishing a restore, as far as its new volume shows the original
     * ones.
     */
    static RestoreOptions toFinish(Caller caller, VolumeRow volume) {
        boolean ofClaim = volume.labels().containsKey(ClaimName.RESTORING_LABEL);
        return new RestoreOptions(
                ofClaim ? Caller.CSI : caller,
                saved -> ofClaim || volume.policy().limits().any() ? volume.policy() : saved,
                Optional.empty(),
                volume.labels());
    }

    RestoreOptions withLabel(String key, String value) {
        Map<String, String> all = new TreeMap<>(labels);
        all.put(key, value);
        return new RestoreOptions(caller, policy, blockBytes, all);
    }
}
