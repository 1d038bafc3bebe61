package io.ashlar.ops.kubernetes.claim;

import csi.v1.Csi.CreateVolumeRequest;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.kubernetes.client.PersistentVolumes;
import io.ashlar.ops.kubernetes.service.Requests;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parameters of a Kubernetes storage class and of a volume attributes class.
 *
 * @param mutable those of the attributes class, which take precedence
 */
public record StorageClass(Map<String, String> parameters, Map<String, String> mutable) {

    private static final String ENCRYPTED = "encrypted";
    private static final String INSTANT_RESTORE = "instantRestore";
    private static final Set<String> MUTABLE =
            Stream.of(VolumeSetting.values())
                    .map(VolumeSetting::parameter)
                    .collect(Collectors.toUnmodifiableSet());
    private static final Set<String> PARAMETERS =
            Stream.of(
                            MUTABLE,
                            Set.of(ENCRYPTED, INSTANT_RESTORE, PersistentVolumes.FAILOVER),
                            ClassSchedules.PARAMETERS)
                    .flatMap(Set::stream)
                    .collect(Collectors.toUnmodifiableSet());

    public static StorageClass of(CreateVolumeRequest request) {
        return new StorageClass(request.getParametersMap(), request.getModifiableParametersMap());
    }

    /** Returns the settings that the classes name. Refuses unknown or invalid parameters. */
    public VolumeSettings settings() {
        Requests.known(parameters.keySet(), PARAMETERS);
        if (mutable.containsKey(ENCRYPTED)) {
            throw Requests.invalid(
                    "parameter 'encrypted' cannot be changed; set it in the storage class");
        }
        Requests.known(mutable.keySet(), MUTABLE);
        boolean _ = restoresInstantly();
        Map<String, String> _ = volumeContext();
        Map<String, String> all = new HashMap<>(parameters);
        all.putAll(mutable);
        VolumeSettings settings =
                checked(() ->
                        VolumeSettings.from(
                                setting -> Optional.ofNullable(all.get(setting.parameter()))));
        if (encrypted() && settings.isSet(VolumeSetting.COMPRESSION)) {
            throw Requests.invalid("parameters: an encrypted volume cannot be compressed");
        }
        return settings;
    }

    /** Returns the policy of a new volume, without a key. */
    public VolumePolicy policy() {
        return applyTo(VolumeSettings.DEFAULT_POLICY);
    }

    /** Changes the settings that the classes name, and no others. */
    public VolumePolicy applyTo(VolumePolicy policy) {
        return checked(() -> settings().applyTo(policy));
    }

    public boolean encrypted() {
        return flag(ENCRYPTED);
    }

    /** Whether a restored claim is bound before its data is copied. */
    boolean restoresInstantly() {
        return flag(INSTANT_RESTORE);
    }

    /** The attributes that Kubernetes stores in the PersistentVolume. */
    public Map<String, String> volumeContext() {
        return flag(PersistentVolumes.FAILOVER)
                ? Map.of(PersistentVolumes.FAILOVER, "true")
                : Map.of();
    }

    private boolean flag(String name) {
        String value = parameters.getOrDefault(name, "false");
        if (!value.equals("true") && !value.equals("false")) {
            throw Requests.invalid(
                    "parameters: '%s' is '%s'; it must be true or false".formatted(name, value));
        }
        return value.equals("true");
    }

    private static <T> T checked(Supplier<T> value) {
        try {
            return value.get();
        } catch (StorageException e) {
            throw Requests.invalid("parameters: " + e.getMessage());
        }
    }
}
