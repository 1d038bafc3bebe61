package io.ashlar.metadata.model;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.time.Durations;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings that a user can change on a volume. Options, API fields, storage class parameters
 * and console fields are generated from these declarations. A new setting uses {@link
 * Storage#TABLE}.
 */
public enum VolumeSetting {
    /** A replica gets it only at its creation, because its cluster may choose another number. */
    MIRRORS(
            "mirrors",
            Type.COUNT,
            "3",
            Storage.POLICY,
            Inherited.EXCEPT_BY_REPLICAS,
            "The number of copies, each on a different server."),
    MIN_IN_SYNC(
            "minInSync",
            Type.COUNT,
            "1",
            Storage.POLICY,
            Inherited.ALWAYS,
            "A slow mirror is not dropped if that would leave fewer than this many in-sync mirrors."),
    MIN_COPIES(
            "minCopies",
            Type.COUNT,
            "0",
            Storage.POLICY,
            Inherited.ALWAYS,
            "Writes wait while fewer than this many mirrors are in sync. 0 means 2 with three or more mirrors, and otherwise 1."),
    DEVICE_CLASS(
            "deviceClass",
            Type.CLASS,
            DeviceClass.ANY,
            Storage.POLICY,
            Inherited.ALWAYS,
            "Stores the mirrors only on devices of this class, such as nvme or hdd, or on any."),
    STRICT_ZONES(
            "strictZones",
            Type.FLAG,
            "false",
            Storage.POLICY,
            Inherited.ALWAYS,
            "Never places two mirrors of an extent in the same zone."),
    IOPS(
            "iops",
            Type.NUMBER,
            "0",
            Storage.POLICY,
            Inherited.ALWAYS,
            "The limit on requests per second for all clients together. At least 100, or 0 for no limit."),
    BANDWIDTH(
            "bytesPerSecond",
            Type.BYTES,
            "0",
            Storage.POLICY,
            Inherited.ALWAYS,
            "The limit on bytes per second for all clients together. At least 8MiB, or 0 for no limit."),
    BURST(
            "burstSeconds",
            Type.SECONDS,
            "0",
            Storage.POLICY,
            Inherited.ALWAYS,
            "Seconds of unused allowance that the volume may spend in a burst."),
    COMPRESSION(
            "compression",
            Type.CODEC,
            "off",
            Storage.LABEL,
            Inherited.ALWAYS,
            "Compresses the volume's blocks in the background: zstd or off. It cannot be combined with encryption."),
    DELETE_PROTECTION(
            "deleteProtection",
            Type.FLAG,
            "false",
            Storage.TABLE,
            Inherited.BY_REPLACEMENTS,
            "Refuses every deletion of the volume.");

    /** The syntax of a value. */
    public enum Type {
        COUNT(Integer.class, "N"),
        NUMBER(Long.class, "N"),
        BYTES(Long.class, "SIZE"),
        SECONDS(Long.class, "DURATION"),
        FLAG(Boolean.class, "true|false"),
        CLASS(String.class, "CLASS"),
        CODEC(String.class, "zstd|off");

        private final Class<?> valueClass;
        private final String label;

        Type(Class<?> valueClass, String label) {
            this.valueClass = valueClass;
            this.label = label;
        }

        /** Returns the class of a parsed value. */
        public Class<?> valueClass() {
            return valueClass;
        }

        /** Returns the placeholder for a value, or all values separated by {@code |}. */
        public String label() {
            return label;
        }
    }

    /** Where a value is stored. Released formats fix the settings of the first two. */
    public enum Storage {
        POLICY,
        LABEL,
        TABLE
    }

    /** Which copies of a volume get its value. */
    public enum Inherited {
        ALWAYS,
        EXCEPT_BY_REPLICAS,
        /** Only replicas, and restored volumes that replace their original. */
        BY_REPLACEMENTS
    }

    private final String key;
    private final Type type;
    private final String defaultText;
    private final Storage storage;
    private final Inherited inherited;
    private final String help;

    VolumeSetting(
            String key,
            Type type,
            String defaultText,
            Storage storage,
            Inherited inherited,
            String help) {
        this.key = key;
        this.type = type;
        this.defaultText = defaultText;
        this.storage = storage;
        this.inherited = inherited;
        this.help = help;
    }

    public static Optional<VolumeSetting> withKey(String key) {
        return Stream.of(values()).filter(setting -> setting.key.equals(key)).findAny();
    }

    /** Returns its name in the API and in stored data. */
    public String key() {
        return key;
    }

    /** Returns its name on the command line, such as {@code --min-copies}. */
    public String option() {
        return "--" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns its name in a storage class, such as {@code minCopies}. */
    public String parameter() {
        return Pattern.compile("_(.)")
                .matcher(name().toLowerCase(Locale.ROOT))
                .replaceAll(match -> match.group(1).toUpperCase(Locale.ROOT));
    }

    public Type type() {
        return type;
    }

    /** The table omits default values, so a released default never changes. */
    public Object defaultValue() {
        return parse(defaultText);
    }

    public Storage storage() {
        return storage;
    }

    /** Whether clones inherit it, and volumes that are restored next to their original. */
    public boolean isInheritedByCopies() {
        return inherited != Inherited.BY_REPLACEMENTS;
    }

    public boolean isReplicated() {
        return inherited != Inherited.EXCEPT_BY_REPLICAS;
    }

    public String help() {
        return help;
    }

    /**
     * Parses a value, or throws {@code INVALID}. The result's {@code toString()} parses to the same
     * value.
     */
    public Object parse(String text) {
        try {
            return switch (type) {
                case COUNT -> Integer.valueOf(text);
                case NUMBER -> Long.valueOf(text);
                case BYTES -> ByteSize.parse(text).bytes();
                case SECONDS -> Durations.parse(text).toSeconds();
                case FLAG ->
                        switch (text) {
                            case "true" -> true;
                            case "false" -> false;
                            default -> throw invalid(text, "true or false");
                        };
                case CLASS ->
                        DeviceClass.parseRequirement(text)
                                .map(DeviceClass::name)
                                .orElse(DeviceClass.ANY);
                case CODEC -> VolumeCompression.parse(text).toString();
            };
        } catch (NumberFormatException _) {
            throw invalid(text, "a whole number");
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new StorageException(
                    ErrorCode.INVALID, "'%s': %s".formatted(parameter(), e.getMessage()), e);
        }
    }

    private StorageException invalid(String text, String expected) {
        return StorageException.invalid(
                "'%s' is '%s'; it must be %s"
                        .formatted(parameter(), Utf8.oneLine(text, 40), expected));
    }
}
