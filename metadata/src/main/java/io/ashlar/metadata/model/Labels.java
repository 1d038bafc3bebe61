package io.ashlar.metadata.model;

import static io.ashlar.common.error.StorageException.invalid;

import io.ashlar.common.error.StorageException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rules for a volume's labels. Keys have the syntax of Kubernetes label keys. */
public final class Labels {

    /** The maximum number of labels of a volume. */
    public static final int MAX_LABELS = 64;

    /** The maximum size of a value, in UTF-8. */
    public static final int MAX_VALUE_BYTES = 1024;

    /** The maximum size of all keys and values of a volume, in UTF-8. */
    public static final int MAX_TOTAL_BYTES = 8 << 10;

    /** The label that marks a new volume from its creation until its restore is complete. */
    public static final String RESTORING = SystemLabel.RESTORING.key();

    /** The label that names the request that has restored a volume. */
    public static final String RESTORED_BY = SystemLabel.RESTORED_BY.key();

    private static final Pattern KEY =
            Pattern.compile(
                    "([a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?/)?[A-Za-z0-9]([A-Za-z0-9._-]{0,61}[A-Za-z0-9])?");

    /** An invalid key is shown in a message only if it is short, printable ASCII. */
    private static final Pattern PRINTABLE = Pattern.compile("[ -~]{0,400}");

    private static final Pattern RESERVED = Pattern.compile("([a-z0-9.-]+\\.)?ashlar\\.io/.*");

    private Labels() {}

    /**
     * Returns the labels that users have set. Ashlar's own describe one volume, and not its copies.
     */
    public static Map<String, String> ofUsers(Map<String, String> labels) {
        Map<String, String> kept = new TreeMap<>(labels);
        kept.keySet().removeIf(RESERVED.asMatchPredicate());
        return kept;
    }

    /**
     * Checks the labels of a volume.
     *
     * @throws StorageException {@code INVALID}, naming the rule that they break
     */
    public static void check(Map<String, String> labels) {
        if (labels.size() > MAX_LABELS) {
            throw invalid(
                    "a volume has at most %s labels, not %s".formatted(MAX_LABELS, labels.size()));
        }
        labels.forEach(Labels::check);
        if (bytes(labels) > MAX_TOTAL_BYTES) {
            throw invalid(
                    "the labels of a volume have at most %s bytes in total"
                            .formatted(MAX_TOTAL_BYTES));
        }
    }

    private static void check(String key, String value) {
        if (!KEY.matcher(key).matches()) {
            throw invalid(
                    "%s must be 1 to 63 letters, digits, '.', '_' or '-', beginning and ending with a letter or digit, after an optional prefix such as 'example.com/'"
                            .formatted(
                                    PRINTABLE.matcher(key).matches()
                                            ? "label key '" + key + "'"
                                            : "a label key"));
        }
        if (!Utf8.isOneLine(value) || Utf8.length(value) > MAX_VALUE_BYTES) {
            throw invalid(
                    "the value of label '%s' must be text of at most %s bytes, without control characters"
                            .formatted(key, MAX_VALUE_BYTES));
        }
    }

    /** Returns the size of all keys and values, in UTF-8. */
    public static long bytes(Map<String, String> labels) {
        return labels.entrySet().stream()
                .mapToLong(label -> Utf8.length(label.getKey()) + Utf8.length(label.getValue()))
                .sum();
    }

    /** Returns labels as {@code KEY=VALUE,KEY=VALUE}. Cluster events store this text. */
    public static String text(Map<String, String> labels) {
        return sorted(labels).entrySet().stream()
                .map(label -> label.getKey() + "=" + label.getValue())
                .collect(Collectors.joining(","));
    }

    /** Returns an unmodifiable copy that is sorted by key. */
    public static Map<String, String> sorted(Map<String, String> labels) {
        return labels.isEmpty()
                ? Map.of()
                : Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(labels)));
    }
}
