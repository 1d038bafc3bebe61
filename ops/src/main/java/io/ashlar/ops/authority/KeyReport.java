package io.ashlar.ops.authority;

import io.ashlar.metadata.model.Utf8;
import java.time.Duration;
import java.util.Map;

/**
 * How far a machine has followed the keys in the list of machines.
 *
 * @param version that of the newest list whose keys it has stored and uses, or 0
 * @param problem why it cannot follow its list; empty if it can
 * @param spares the fingerprints of unused keys in its agent's memory, by the name of the key that
 *     each can replace
 * @param age the time since a member has received it
 */
public record KeyReport(long version, String problem, Map<String, String> spares, Duration age) {
    /** Stands for a machine that has not reported yet. */
    public static final KeyReport NONE = new KeyReport(0, "", Map.of(), Duration.ZERO);

    /** The problem of a host whose agent sends no report. */
    public static final String OUTDATED = "its agent runs an earlier release: upgrade it";

    private static final int MAX_FIELD_BYTES = 500;

    /** Returns a copy with this age. */
    public KeyReport aged(Duration time) {
        return new KeyReport(version, problem, spares, time);
    }

    /** Returns the fields of a message. */
    public Map<String, String> fields() {
        return Map.of(
                "version",
                Long.toString(version),
                "problem",
                problem,
                "spares",
                Fields.encode(spares),
                "age-millis",
                Long.toString(age.toMillis()));
    }

    /**
     * The inverse of {@link #fields}. It bounds the size, because a member keeps each host's
     * report.
     */
    public static KeyReport of(Map<String, String> fields) {
        return new KeyReport(
                Long.parseLong(fields.getOrDefault("version", "0")),
                Utf8.oneLine(fields.getOrDefault("problem", OUTDATED), MAX_FIELD_BYTES),
                Fields.decode(Utf8.oneLine(fields.getOrDefault("spares", ""), MAX_FIELD_BYTES)),
                Duration.ofMillis(Long.parseLong(fields.getOrDefault("age-millis", "0"))));
    }
}
