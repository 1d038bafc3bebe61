package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.ObjectStore;
import io.ashlar.common.objects.ObjectStore.Entry;
import io.ashlar.common.objects.Protection;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Extends the S3 Object Lock retention of the objects that backups need. A bucket's default
 * retention starts at an object's upload, but later backups share old objects. One thread calls it.
 *
 * <p>The end of a lock is rounded up to a step, so each object is extended once in a step. The
 * locks themselves record the progress: when all objects of a listing are locked, the newest gets a
 * slightly later end. The next run in that step works from the newest object back to this one.
 */
final class ObjectLocks {
    /** Matches the objects that a restore may need. Short-lived objects are not among them. */
    static final Pattern NEEDED =
            Pattern.compile(
                    "_store-[^/]+|_(tables|clusters)/.+|[^/_][^/]*/(store\\.json|(backups|packs)/[^/]+)");

    private static final int IN_FLIGHT = 16;
    private static final int STEPS_IN_PERIOD = 4;
    private static final Duration MAX_STEP = Duration.ofDays(30);
    private static final int MAX_OFFSET_SECONDS = 3600;

    /** An upload in progress is not listed, but may be dated earlier than objects that are. */
    private static final Duration UPLOAD_TIME = Duration.ofMinutes(5);

    private final ObjectStore objects;
    private final Optional<BackupKey> key;
    private final Environment environment;
    private final Protection protection;
    private final Instant until;

    /** In the current listing, the objects from before this time are known to be locked. */
    private Instant lockedBefore = Instant.MIN;

    private ObjectLocks(
            ObjectStore objects,
            Optional<BackupKey> key,
            Environment environment,
            Protection protection) {
        this.objects = objects;
        this.key = key;
        this.environment = environment;
        this.protection = protection;
        long step =
                Math.min(protection.period().toSeconds() / STEPS_IN_PERIOD, MAX_STEP.toSeconds());
        long needed = environment.clock().instant().plus(protection.period()).getEpochSecond();
        this.until = Instant.ofEpochSecond((needed / step + 1) * step);
    }

    /**
     * Locks all backups of some volumes, and the objects that belong to no volume, for the bucket's
     * default retention from now. It does nothing if the store does not lock its objects.
     */
    static Protection extend(
            ObjectStore objects,
            Optional<BackupKey> key,
            Environment environment,
            Collection<String> volumes) {
        Protection protection = objects.protection();
        if (protection.locks()) {
            ObjectLocks locks = new ObjectLocks(objects, key, environment, protection);
            volumes.forEach(volume -> locks.extend(volume + "/"));
            locks.extend("_");
        }
        return protection;
    }

    private void extend(String prefix) {
        List<Entry> newestFirst =
                objects.list(prefix).stream()
                        .filter(entry -> NEEDED.matcher(entry.name()).matches())
                        .sorted(Comparator.comparing(Entry::modified).reversed())
                        .toList();
        lockedBefore = Instant.MIN;
        try (Ahead<Runnable> requests =
                new Ahead<>(
                        environment.threads().get(), IN_FLIGHT, Long.MAX_VALUE, Runnable::run)) {
            for (Entry entry : newestFirst) {
                if (entry.modified().isBefore(lockedBefore)) {
                    break;
                }
                requests.add(() -> {
                    Optional<Instant> before = lock(entry, until);
                    return () -> before.ifPresent(end -> observe(entry, end));
                });
            }
            requests.finish();
        }
        newestFirst.stream().findFirst().ifPresent(this::recordCompletion);
    }

    private void observe(Entry entry, Instant end) {
        if (lockedBefore.equals(Instant.MIN) && end.equals(completionTime(entry))) {
            lockedBefore = entry.modified().minus(UPLOAD_TIME);
        }
    }

    /** The second request shows whether the store really applies locks. */
    private void recordCompletion(Entry newest) {
        Instant end = completionTime(newest);
        boolean extended = lock(newest, end).filter(end::isAfter).isPresent();
        if (extended && lock(newest, end).filter(end::isAfter).isPresent()) {
            throw new StorageException(
                    ErrorCode.IO,
                    "the store has accepted a longer lock for %s, but has not applied it"
                            .formatted(newest.name()));
        }
    }

    /**
     * Returns the end of a lock which shows that all older objects are locked. It depends on the
     * key, so that someone who has only the bucket's credentials cannot end the extensions.
     */
    private Instant completionTime(Entry entry) {
        int hash =
                key.map(secret -> secret.checkValue(entry.name() + "@" + until).hashCode())
                        .orElse(0);
        return until.plusSeconds(1L + Math.floorMod(hash, MAX_OFFSET_SECONDS));
    }

    /** Returns the earlier end of the lock; empty if the object was deleted since the listing. */
    private Optional<Instant> lock(Entry entry, Instant end) {
        try {
            return Optional.of(objects.lock(entry.name(), end, protection));
        } catch (StorageException e) {
            if (e.code() == ErrorCode.NOT_FOUND
                    && objects.list(entry.name()).stream()
                            .noneMatch(other -> other.name().equals(entry.name()))) {
                return Optional.empty();
            }
            throw e;
        }
    }
}
