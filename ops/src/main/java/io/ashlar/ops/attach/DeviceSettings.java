package io.ashlar.ops.attach;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The configuration of a kernel NBD device.
 *
 * @param identity a string that identifies the attached volume (the driver's "backend identifier");
 *     the driver accepts a replacement connection only if it comes with the same string
 * @param bytes the size of the device
 * @param flags the transmission flags that the server sent
 * @param requestLimit the request timeout, in whole seconds and at least 1 s. When it expires, the
 *     driver marks the connection as dead and resends the request on another one.
 * @param deadLimit the timeout after which requests fail if the device has no connection
 */
record DeviceSettings(
        String identity, long bytes, int flags, Duration requestLimit, Duration deadLimit) {

    /**
     * The identity includes the volume id, so it differs for a volume that was recreated under the
     * same name. An owner's is marked, or the CSI node plugin would take the device for one of its
     * own.
     */
    static String identity(String export, Optional<Long> volumeId, boolean owner) {
        return "ashlar:"
                + export
                + volumeId.map(id -> ":" + id).orElse("")
                + (owner ? ":owner" : "");
    }

    /** Returns the export in an identity, if that is the volume or one of its publications. */
    static Optional<String> exportIn(String identity, String volume) {
        Matcher parts =
                Pattern.compile("ashlar:(" + Pattern.quote(volume) + "(?::\\d+)?):\\d+(:owner)?")
                        .matcher(identity);
        return parts.matches() ? Optional.of(parts.group(1)) : Optional.empty();
    }
}
