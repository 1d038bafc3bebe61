package io.ashlar.ops.console;

import io.ashlar.ops.report.VolumesReport;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A request for one page of the volume list, which has the least healthy volumes first.
 *
 * @param after the {@link #key} after which the page starts; empty for the first page
 * @param words words that must all occur in a volume's name, state, coordinator or labels
 */
record VolumeSearch(String after, String words) {

    private static final int MAX_ENCODED_LENGTH = 2048;
    private static final List<String> ORDER =
            List.of("unavailable", "degraded", "unknown", "healthy");

    /**
     * Decodes a path segment: the cursor, a line feed and the filter text, in base64url. Percent
     * encoding would not do, because browsers and proxies rewrite ".." and "%2F" in a path.
     *
     * @return empty if the segment is malformed
     */
    static Optional<VolumeSearch> decode(String segment) {
        if (segment.length() > MAX_ENCODED_LENGTH) {
            return Optional.empty();
        }
        String text;
        try {
            text = new String(Base64.getUrlDecoder().decode(segment), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
        int end = text.indexOf('\n');
        if (end < 0) {
            return Optional.empty();
        }
        return Optional.of(new VolumeSearch(text.substring(0, end), text.substring(end + 1)));
    }

    /** Returns the text by which volumes are sorted. */
    static String key(VolumesReport.Volume volume) {
        return ORDER.indexOf(volume.health()) + volume.name();
    }

    /** Returns the text in which the words are searched. */
    static String text(VolumesReport.Volume volume) {
        StringBuilder text = new StringBuilder(volume.name()).append(' ').append(volume.health());
        volume.coordinator().ifPresent(server -> text.append(' ').append(server));
        volume.labels()
                .forEach((key, value) -> text.append(' ').append(key).append('=').append(value));
        return text.toString();
    }
}
