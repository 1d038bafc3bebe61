package io.ashlar.ops.csi.claim;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.DeviceClass;
import io.ashlar.metadata.model.VolumeCompression;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.csi.service.Requests;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns the parameters of Kubernetes storage classes and volume attributes classes into a volume
 * policy.
 */
public final class StorageClass {

    private static final String MIRRORS = "mirrors";
    private static final String MIN_IN_SYNC = "minInSync";
    private static final String MIN_COPIES = "minCopies";
    private static final String DEVICE_CLASS = "deviceClass";
    private static final String STRICT_ZONES = "strictZones";
    private static final String IOPS = "iops";
    private static final String BANDWIDTH = "bandwidth";
    private static final String COMPRESSION = "compression";
    private static final String ENCRYPTED = "encrypted";
    private static final Set<String> MUTABLE =
            Set.of(
                    MIRRORS,
                    MIN_IN_SYNC,
                    MIN_COPIES,
                    DEVICE_CLASS,
                    STRICT_ZONES,
                    IOPS,
                    BANDWIDTH,
                    COMPRESSION);
    private static final Set<String> PARAMETERS =
            Stream.of(MUTABLE, Set.of(ENCRYPTED), ClassSchedules.PARAMETERS)
                    .flatMap(Set::stream)
                    .collect(Collectors.toUnmodifiableSet());
    private static final VolumePolicy DEFAULT = new VolumePolicy(3, 1);

    private StorageClass() {}

    /**
     * Returns the policy of a new volume, without a key. Refuses unknown or invalid parameters.
     *
     * @param mutable the parameters of an attributes class, which take precedence
     */
    public static VolumePolicy policy(Map<String, String> parameters, Map<String, String> mutable) {
        Requests.known(parameters.keySet(), PARAMETERS);
        checkMutable(mutable);
        Map<String, String> all = new HashMap<>(parameters);
        all.putAll(mutable);
        if (encrypted(parameters)
                && VolumeCompression.of(labels(parameters, mutable)) == VolumeCompression.ZSTD) {
            throw Requests.invalid("parameters: an encrypted volume cannot be compressed");
        }
        return apply(DEFAULT, all);
    }

    /** Returns the settings that a volume stores as labels. */
    public static Map<String, String> labels(
            Map<String, String> parameters, Map<String, String> mutable) {
        try {
            return VolumeCompression.addTo(
                    Map.of(),
                    Optional.ofNullable(
                            mutable.getOrDefault(COMPRESSION, parameters.get(COMPRESSION))));
        } catch (StorageException e) {
            throw Requests.invalid("parameters: " + e.getMessage());
        }
    }

    public static boolean encrypted(Map<String, String> parameters) {
        return flag(parameters, ENCRYPTED, false);
    }

    /** Changes the settings that an attributes class names, and no others. */
    public static VolumePolicy modified(VolumePolicy policy, Map<String, String> mutable) {
        checkMutable(mutable);
        return apply(policy, mutable);
    }

    private static void checkMutable(Map<String, String> mutable) {
        if (mutable.containsKey(ENCRYPTED)) {
            throw Requests.invalid(
                    "parameter 'encrypted' cannot be changed; set it in the storage class");
        }
        Requests.known(mutable.keySet(), MUTABLE);
    }

    private static VolumePolicy apply(VolumePolicy old, Map<String, String> parameters) {
        Map<String, String> _ = labels(parameters, Map.of());
        try {
            return new VolumePolicy(
                    value(parameters, MIRRORS, Integer::valueOf, old.mirrors()),
                    value(parameters, MIN_IN_SYNC, Integer::valueOf, old.minInSync()),
                    new VolumeLimits(
                            value(parameters, IOPS, Long::valueOf, old.limits().iops()),
                            value(
                                    parameters,
                                    BANDWIDTH,
                                    text -> ByteSize.parse(text).bytes(),
                                    old.limits().bytesPerSecond()),
                            old.limits().burst()),
                    old.key(),
                    value(
                            parameters,
                            DEVICE_CLASS,
                            DeviceClass::parseRequirement,
                            old.deviceClass()),
                    flag(parameters, STRICT_ZONES, old.strictZones()),
                    value(parameters, MIN_COPIES, Integer::valueOf, old.minCopies()));
        } catch (IllegalArgumentException e) {
            throw Requests.invalid("parameters: " + e.getMessage());
        }
    }

    private static boolean flag(Map<String, String> parameters, String name, boolean fallback) {
        String value = parameters.getOrDefault(name, Boolean.toString(fallback));
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default ->
                    throw Requests.invalid(
                            "parameters: '%s' is '%s'; it must be true or false"
                                    .formatted(name, value));
        };
    }

    private static <T> T value(
            Map<String, String> parameters, String name, Function<String, T> parser, T fallback) {
        String text = parameters.get(name);
        try {
            return text == null ? fallback : parser.apply(text);
        } catch (NumberFormatException e) {
            throw Requests.invalid(
                    "parameters: '%s' is '%s'; it must be a whole number".formatted(name, text));
        } catch (IllegalArgumentException e) {
            throw Requests.invalid("parameters: '%s': %s".formatted(name, e.getMessage()));
        }
    }
}
