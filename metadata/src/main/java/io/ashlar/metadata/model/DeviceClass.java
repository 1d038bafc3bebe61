package io.ashlar.metadata.model;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A kind of device, such as "nvme" or "hdd". A volume can require that all its mirrors are on
 * devices of one class.
 *
 * @param name 1 to 32 letters, digits, '-' or '_'. It is stored in lower case, so class names are
 *     case-insensitive
 */
public record DeviceClass(String name) {

    /** The word that stands for no particular class. It is not a valid class name. */
    public static final String ANY = "any";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,31}");

    /** Where a device's class comes from, which decides whether it replaces the current class. */
    public enum Source {
        /** An operator's command. It always applies. */
        OPERATOR,
        /**
         * The server's configuration. It applies when it differs from the previously configured
         * class.
         */
        CONFIGURATION,
        /** The type of the disk. It applies only to a device without a class. */
        DETECTION
    }

    /** Checks the name, and converts it to lower case. */
    public DeviceClass {
        if (!NAME.matcher(name).matches() || name.equalsIgnoreCase(ANY)) {
            throw new IllegalArgumentException(
                    "device class '%s' must be 1 to 32 letters, digits, '-' or '_', beginning with a letter or digit, and must not be '%s'"
                            .formatted(name, ANY));
        }
        name = name.toLowerCase(Locale.ROOT);
    }

    /** Parses the class that a volume requires. Returns empty for {@link #ANY}. */
    public static Optional<DeviceClass> parseRequirement(String text) {
        return text.equalsIgnoreCase(ANY) ? Optional.empty() : Optional.of(new DeviceClass(text));
    }

    @Override
    public String toString() {
        return name;
    }
}
