package io.ashlar.metadata.model;

import static io.ashlar.metadata.model.VolumeSetting.BANDWIDTH;
import static io.ashlar.metadata.model.VolumeSetting.BURST;
import static io.ashlar.metadata.model.VolumeSetting.COMPRESSION;
import static io.ashlar.metadata.model.VolumeSetting.DEVICE_CLASS;
import static io.ashlar.metadata.model.VolumeSetting.IOPS;
import static io.ashlar.metadata.model.VolumeSetting.MIN_COPIES;
import static io.ashlar.metadata.model.VolumeSetting.MIN_IN_SYNC;
import static io.ashlar.metadata.model.VolumeSetting.MIRRORS;
import static io.ashlar.metadata.model.VolumeSetting.STRICT_ZONES;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.VolumeSetting.Storage;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The values of some settings: those that a volume has, or those that a user has given. Every
 * method refuses an invalid value with {@code INVALID}.
 */
public record VolumeSettings(Map<VolumeSetting, Object> values) {

    public static final VolumeSettings NONE = new VolumeSettings(Map.of());

    public static final VolumeSettings DEFAULTS =
            from(setting -> Optional.of(setting.defaultValue()));

    /** The policy of a new volume, unless the user changes it. */
    public static final VolumePolicy DEFAULT_POLICY = DEFAULTS.applyTo(new VolumePolicy(1, 1));

    /** Marks a saved minimum of one copy as an operator's choice. */
    private static final String SINGLE_COPY = "singleCopy";

    /** Copies the values, in the order of the declarations. */
    public VolumeSettings {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** Parses the values that a source has. */
    public static VolumeSettings from(Function<VolumeSetting, Optional<?>> source) {
        Map<VolumeSetting, Object> values = new TreeMap<>();
        for (VolumeSetting setting : VolumeSetting.values()) {
            source.apply(setting)
                    .ifPresent(value -> values.put(setting, setting.parse(value.toString())));
        }
        return new VolumeSettings(values);
    }

    /** The reverse of {@link #toText}. It omits the settings of later versions. */
    public static VolumeSettings parse(Map<String, ?> byKey) {
        return from(setting -> Optional.ofNullable(byKey.get(setting.key())));
    }

    /** The reverse of {@link #toSaved}. */
    public static VolumeSettings parseSaved(Map<String, String> saved) {
        VolumeSettings all = parse(saved);
        return all.get(MIN_COPIES).equals(1) && !saved.containsKey(SINGLE_COPY)
                ? all.with(MIN_COPIES, 0)
                : all;
    }

    public static VolumeSettings of(VolumePolicy policy) {
        return new VolumeSettings(
                Map.of(
                        MIRRORS, policy.mirrors(),
                        MIN_IN_SYNC, policy.minInSync(),
                        MIN_COPIES, policy.givenMinCopies(),
                        DEVICE_CLASS,
                                policy.deviceClass().map(DeviceClass::name).orElse(DeviceClass.ANY),
                        STRICT_ZONES, policy.strictZones(),
                        IOPS, policy.limits().iops(),
                        BANDWIDTH, policy.limits().bytesPerSecond(),
                        BURST, policy.limits().burst().toSeconds()));
    }

    /** Returns the settings in a volume's row, which lacks those of the table. */
    public static VolumeSettings of(VolumeRow volume) {
        return of(volume.policy()).with(COMPRESSION, VolumeCompression.of(volume.labels()));
    }

    /** Returns all settings of a volume, given its values in the table. */
    public static VolumeSettings of(VolumeRow volume, Map<String, String> stored) {
        return DEFAULTS.with(parse(stored)).with(of(volume));
    }

    public boolean isEmpty() {
        return values.isEmpty();
    }

    public boolean has(VolumeSetting setting) {
        return values.containsKey(setting);
    }

    /** Returns a value, or else its default. */
    public Object get(VolumeSetting setting) {
        return Objects.requireNonNullElseGet(values.get(setting), setting::defaultValue);
    }

    /** Whether a value differs from its default. */
    public boolean isSet(VolumeSetting setting) {
        return !get(setting).equals(setting.defaultValue());
    }

    public VolumeSettings with(VolumeSetting setting, Object value) {
        return with(new VolumeSettings(Map.of(setting, setting.parse(value.toString()))));
    }

    /** Adds other values, which take precedence. */
    public VolumeSettings with(VolumeSettings others) {
        Map<VolumeSetting, Object> all = new TreeMap<>(values);
        all.putAll(others.values);
        return new VolumeSettings(all);
    }

    public VolumeSettings only(Predicate<VolumeSetting> wanted) {
        Map<VolumeSetting, Object> kept = new TreeMap<>(values);
        kept.keySet().removeIf(wanted.negate());
        return new VolumeSettings(kept);
    }

    public VolumeSettings in(Storage storage) {
        return only(setting -> setting.storage() == storage);
    }

    public VolumeSettings differingFrom(VolumeSettings others) {
        return only(setting -> !get(setting).equals(others.get(setting)));
    }

    /** Returns a policy with these values. The others stay unchanged. */
    public VolumePolicy applyTo(VolumePolicy current) {
        VolumeSettings all = of(current).with(this);
        try {
            return new VolumePolicy(
                    (int) all.get(MIRRORS),
                    (int) all.get(MIN_IN_SYNC),
                    new VolumeLimits(
                            (long) all.get(IOPS),
                            (long) all.get(BANDWIDTH),
                            has(BURST)
                                    ? Duration.ofSeconds((long) get(BURST))
                                    : current.limits().burst()),
                    current.key(),
                    DeviceClass.parseRequirement((String) all.get(DEVICE_CLASS)),
                    (boolean) all.get(STRICT_ZONES),
                    (int) all.get(MIN_COPIES),
                    /* minCopiesDeferred= */ false);
        } catch (IllegalArgumentException e) {
            throw new StorageException(ErrorCode.INVALID, String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the values for a copy with this many mirrors, whose minimums cannot be higher. */
    public VolumeSettings withMirrors(int count) {
        return with(MIRRORS, count)
                .with(MIN_IN_SYNC, Math.min(count, (int) get(MIN_IN_SYNC)))
                .with(
                        MIN_COPIES,
                        VolumePolicy.storedMinCopies(
                                count, Math.min(count, (int) get(MIN_COPIES))));
    }

    /**
     * Adds the given values to these inherited ones, whose minimums yield to a given number of
     * mirrors.
     */
    public VolumeSettings overriddenBy(VolumeSettings given) {
        return withMirrors((int) with(given).get(MIRRORS)).with(given);
    }

    /** Returns the values that are stored as labels. */
    public Map<String, String> toLabels() {
        return has(COMPRESSION)
                ? Map.of(VolumeCompression.LABEL, get(COMPRESSION).toString())
                : Map.of();
    }

    /** Returns the values by key, as JSON shows them. */
    public Map<String, Object> byKey() {
        Map<String, Object> all = new LinkedHashMap<>();
        values.forEach((setting, value) -> all.put(setting.key(), value));
        return all;
    }

    /** Returns the values as they are sent and stored. */
    public Map<String, String> toText() {
        Map<String, String> all = new TreeMap<>();
        values.forEach((setting, value) -> all.put(setting.key(), value.toString()));
        return all;
    }

    /**
     * Returns the values for a backup or another cluster. Release 0.3.0 writes the default minimum
     * of copies as 1, and refuses 0. An operator's 1 therefore has a second key, which it ignores.
     */
    public Map<String, String> toSaved() {
        Map<String, String> all = toText();
        if (get(MIN_COPIES).equals(1)) {
            all.put(SINGLE_COPY, "true");
        }
        all.replace(MIN_COPIES.key(), "0", "1");
        return all;
    }

    /** Returns the options of {@code volume set} for these values. */
    public String toOptions() {
        return values.keySet().stream()
                .map(setting ->
                        setting.option()
                                + (setting.type() == VolumeSetting.Type.FLAG ? "=" : " ")
                                + get(setting))
                .collect(Collectors.joining(" "));
    }
}
