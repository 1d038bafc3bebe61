package io.ashlar.ops.backup.store;

import io.ashlar.metadata.model.BackupTask;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The versions of one cluster's {@link ClusterRecord} in a store. No version is ever overwritten,
 * so several processes can store them without a lock.
 */
public final class ClusterRecords {
    static final String DIRECTORY = "records/";

    private static final BackupTask.Keep KEPT = new BackupTask.Keep(100, 7 * 24, 400, 0, 240);

    /** A stored version that is dated later than this is taken for the work of a wrong clock. */
    private static final Duration MAX_DELAY = Duration.ofHours(1);

    private static final Pattern NAME = Pattern.compile(".*/(\\d{1,18})-(\\d{1,18})");

    /**
     * One version. The names of the components are part of the store's format.
     *
     * @param atMillis the metadata leader's time just before its tables were read
     * @param store the location by which the cluster's schedules name this store
     */
    public record Version(long atMillis, String store, ClusterRecord content) {

        Version with(ClusterRecord other) {
            return new Version(atMillis, store, other);
        }
    }

    private record Listed(String object, long number, long atMillis) {}

    private final ClusterObjects objects;
    private final String directory;
    private final Consumer<String> warnings;

    ClusterRecords(ClusterObjects objects, String cluster, Consumer<String> warnings) {
        this.objects = objects;
        this.directory = objects.directory(cluster) + DIRECTORY;
        this.warnings = warnings;
    }

    public boolean exist() {
        return !list().isEmpty();
    }

    /**
     * Stores a version, unless the newest one has the same content.
     *
     * @return false if it was not stored because another process has stored a later one
     */
    public boolean save(Version given) {
        List<Listed> earlier = list();
        Optional<Version> stored = earlier.isEmpty() ? Optional.empty() : read(earlier.getLast());
        Version version =
                permitted(
                        stored.map(last -> given.with(given.content.completedBy(last.content)))
                                .orElse(given));
        long number = 1;
        if (!earlier.isEmpty()) {
            Listed newest = earlier.getLast();
            if (stored.filter(last -> isSame(last, version)).isPresent()) {
                return true;
            }
            long delay = newest.atMillis - version.atMillis;
            if (delay > 0 && delay < MAX_DELAY.toMillis()) {
                return false;
            }
            number = newest.number + 1;
        }
        objects.write(directory + number + "-" + version.atMillis, version);

        Set<Listed> kept = RetentionRules.keep(KEPT, earlier, Listed::atMillis);
        objects.deleteAll(
                earlier.stream().filter(old -> !kept.contains(old)).map(Listed::object).toList());
        return true;
    }

    /**
     * Copies the versions that the target lacks. None gets a place after a later one, which may
     * have revoked a token.
     */
    void copyTo(ClusterRecords target) {
        List<Listed> versions = list();
        List<Listed> stored = target.list();
        List<Long> times = versions.stream().map(Listed::atMillis).toList();
        Set<Long> copied = stored.stream().map(Listed::atMillis).collect(Collectors.toSet());
        long last = stored.isEmpty() ? 0 : stored.getLast().number;
        for (Listed version : versions) {
            if (copied.contains(version.atMillis)) {
                continue;
            }
            int position = times.indexOf(version.atMillis);
            long limit =
                    stored.stream()
                            .filter(other ->
                                    times.contains(other.atMillis)
                                            ? times.indexOf(other.atMillis) > position
                                            : other.atMillis > version.atMillis)
                            .mapToLong(Listed::number)
                            .min()
                            .orElse(Long.MAX_VALUE);
            last++;
            // Versions with equal numbers are ordered by time.
            String object = target.directory + Math.min(last, limit) + "-" + version.atMillis;
            read(version)
                    .ifPresentOrElse(
                            content -> target.objects.write(object, content),
                            () ->
                                    warnings.accept(
                                            version.object + " is damaged, and was not copied"));
        }
    }

    private static boolean isSame(Version one, Version other) {
        return one.store.equals(other.store) && one.content.equals(other.content);
    }

    /**
     * Returns the version that was current at a time, or else the oldest one after it. A damaged
     * version is passed over with a warning.
     *
     * @param time empty for the newest version
     */
    public Optional<Version> at(Optional<Instant> time) {
        List<Listed> all = list();
        long millis = time.map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
        List<Listed> candidates =
                Stream.concat(
                                all.reversed().stream().filter(each -> each.atMillis <= millis),
                                all.stream().filter(each -> each.atMillis > millis))
                        .toList();
        for (Listed candidate : candidates) {
            Optional<Version> found = read(candidate);
            if (found.isPresent()) {
                Optional<Version> newest =
                        candidate.equals(all.getLast()) ? found : read(all.getLast());
                List<ClusterRecord.Tenant> valid =
                        newest.map(version -> version.content.tenants()).orElse(List.of());
                return found.map(version -> version.with(version.content.withValid(valid)));
            }
            warnings.accept(
                    "the cluster's record of %s is damaged, so the changes that it had are lost"
                            .formatted(Instant.ofEpochMilli(candidate.atMillis)));
        }
        return Optional.empty();
    }

    private Optional<Version> read(Listed version) {
        return objects.read(version.object, Version.class).map(this::permitted);
    }

    private Version permitted(Version version) {
        return objects.isEncrypted() ? version : version.with(version.content.withoutSecrets());
    }

    /** Lists the versions, the oldest first. */
    private List<Listed> list() {
        return objects.list(directory).stream()
                .map(NAME::matcher)
                .filter(Matcher::matches)
                .map(name ->
                        new Listed(
                                name.group(),
                                Long.parseLong(name.group(1)),
                                Long.parseLong(name.group(2))))
                .sorted(
                        Comparator.comparingLong(Listed::number)
                                .thenComparingLong(Listed::atMillis))
                .toList();
    }
}
