package io.ashlar.ops.kubernetes.claim;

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
 * Turns the parameters of Kubernetes storage classes and volume attributes classes into settings.
 */
public final class StorageClass {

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

    private StorageClass() {}

    /**
     * Returns the settings that the classes name. Refuses unknown or invalid parameters.
     *
     * @param mutable the parameters of an attributes class, which take precedence
     */
    public static VolumeSettings settings(
            Map<String, String> parameters, Map<String, String> mutable) {
        Requests.known(parameters.keySet(), PARAMETERS);
        if (mutable.containsKey(ENCRYPTED)) {
            throw Requests.invalid(
                    "parameter 'encrypted' cannot be changed; set it in the storage class");
        }
        Requests.known(mutable.keySet(), MUTABLE);
        boolean _ = restoresInstantly(parameters);
        Map<String, String> _ = volumeContext(parameters);
        Map<String, String> all = new HashMap<>(parameters);
        all.putAll(mutable);
        VolumeSettings settings =
                checked(() ->
                        VolumeSettings.from(
                                setting -> Optional.ofNullable(all.get(setting.parameter()))));
        if (encrypted(parameters) && settings.isSet(VolumeSetting.COMPRESSION)) {
            throw Requests.invalid("parameters: an encrypted volume cannot be compressed");
        }
        return settings;
    }

    /** Returns the policy of a new volume, without a key. */
    public static VolumePolicy policy(Map<String, String> parameters, Map<String, String> mutable) {
        return checked(() -> settings(parameters, mutable).applyTo(VolumeSettings.DEFAULT_POLICY));
    }

    /** Changes the settings that an attributes class names, and no others. */
    public static VolumePolicy modified(VolumePolicy policy, Map<String, String> mutable) {
        return checked(() -> settings(Map.of(), mutable).applyTo(policy));
    }

    public static boolean encrypted(Map<String, String> parameters) {
        return flag(parameters, ENCRYPTED);
    }

    /** Whether a restored claim is bound before its data is copied. */
    static boolean restoresInstantly(Map<String, String> parameters) {
        return flag(parameters, INSTANT_RESTORE);
    }

    /** The attributes that Kubernetes stores in the PersistentVolume. */
    public static Map<String, String> volumeContext(Map<String, String> parameters) {
        return flag(parameters, PersistentVolumes.FAILOVER)
                ? Map.of(PersistentVolumes.FAILOVER, "true")
                : Map.of();
    }

    private static boolean flag(Map<String, String> parameters, String name) {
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
