package io.ashlar.ops.api.job;

import io.ashlar.common.config.ShellWord;
import io.ashlar.ops.backup.store.StoreLocation;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hides paths and store addresses in the messages of jobs and backups. Callers know a store only by
 * its name, and must learn nothing about the files of an API instance or runner. Thread-safe.
 */
public final class PathRedaction {
    private static final Logger LOG = LoggerFactory.getLogger(PathRedaction.class);

    /** An absolute path or an S3 address, up to a space that is not escaped for the shell. */
    private static final Pattern ANY_PATH =
            Pattern.compile("(?<![^\\s('])(?:/|s3://)(?:\\\\.|[^\\s'(),:;\\\\])++");

    /** The other ways in which the errors of S3 name a bucket, an account or an endpoint. */
    private static final Pattern ANY_ADDRESS =
            Pattern.compile("\\b(?:https?://|arn:)[^\\s'\"(),;]++|(?<=bucket ')[^']++");

    /** The configured paths. The longest is first, because one may begin with another. */
    private final Map<String, String> placeholders =
            new TreeMap<>(
                    Comparator.comparingInt(String::length)
                            .reversed()
                            .thenComparing(Comparator.naturalOrder()));

    public PathRedaction(ApiSettings settings) {
        settings.stores().forEach((name, location) -> add(location, name));
        settings.backupKey()
                .ifPresent(file -> {
                    add(file.toString(), "key file");
                    add(StoreLocation.absolute(file), "key file");
                });
    }

    private PathRedaction(PathRedaction other) {
        placeholders.putAll(other.placeholders);
    }

    /** Returns a redaction that also shows this store by its name. */
    public PathRedaction naming(String location, String store) {
        PathRedaction more = new PathRedaction(this);
        more.add(location, store);
        return more;
    }

    private void add(String path, String name) {
        placeholders.put(path, "<" + name + ">");
        placeholders.put(ShellWord.of(path), "<" + name + ">");
    }

    /**
     * Replaces a configured store with {@code <NAME>}, the key with {@code <key file>}, and any
     * other path with {@code <path>}.
     */
    public String apply(String message) {
        String text = message;
        for (Map.Entry<String, String> known : placeholders.entrySet()) {
            text =
                    text.replaceAll(
                            "(?<![^\\s('])" + Pattern.quote(known.getKey()) + "(?![\\w-]|\\.\\w)",
                            Matcher.quoteReplacement(known.getValue()));
        }
        return ANY_PATH.matcher(ANY_ADDRESS.matcher(text).replaceAll("<address>"))
                .replaceAll("<path>");
    }

    /**
     * Like {@link #apply}, but logs the complete message if it hides a part, so that an operator
     * can act on it.
     */
    public String applyAndLog(String subject, String message) {
        String shown = apply(message);
        if (!shown.equals(message)) {
            LOG.warn("{}: {}", subject, message);
        }
        return shown;
    }
}
