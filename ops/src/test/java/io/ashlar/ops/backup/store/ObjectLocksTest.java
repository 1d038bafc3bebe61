package io.ashlar.ops.backup.store;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.Protection;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The extension of locks, in a bucket whose default retention starts at each upload. */
class ObjectLocksTest {
    private static final Duration PERIOD = Duration.ofDays(28);

    private final ModelBackups model = new ModelBackups(Optional.of(new BackupKey(new byte[32])));
    private final Map<String, Instant> ends = new HashMap<>();
    private final Map<String, Integer> extensions = new HashMap<>();
    private Protection protection = new Protection(Protection.Kind.COMPLIANCE, PERIOD);
    private Consumer<String> beforeLock = _ -> {};
    private boolean ignoresLocks;
    private int requests;

    private final class Bucket extends ForwardingStore {
        Bucket() {
            super(model.store);
        }

        @Override
        public void write(String name, byte[] bytes) {
            super.write(name, bytes);
            ends.put(name, model.store.instant().plus(protection.period()));
        }

        @Override
        public Protection protection() {
            return protection;
        }

        @Override
        public Instant lock(String name, Instant until, Protection given) {
            requests++;
            beforeLock.accept(name);
            var _ = read(name);
            Instant before = ends.getOrDefault(name, Instant.EPOCH);
            if (before.isBefore(until) && !ignoresLocks) {
                ends.put(name, until);
                extensions.merge(name, 1, Integer::sum);
            }
            return before;
        }
    }

    private final Bucket bucket = new Bucket();
    private final Backups backups = model.backups(bucket);

    @BeforeEach
    void aFirstBackup() {
        backups.marker().write();
        bucket.write("_tables/export", new byte[1]);
        bucket.write("_clusters/id/key/record", new byte[1]);
        for (int part = 0; part < 100; part++) {
            model.volume.write(part % 3, part / 3 * 64, 64);
        }
        model.create(backups, "first");
    }

    private void extend() {
        backups.extendLocks(List.of(ModelVolume.NAME));
    }

    private void extendAndCheck() {
        extend();
        Instant needed = model.store.instant().plus(protection.period());
        for (String name : model.store.names("")) {
            assertFalse(ends.getOrDefault(name, Instant.EPOCH).isBefore(needed), name);
        }
    }

    private void backUp(String name, Duration later) {
        model.store.advance(later);
        model.volume.write(0, 0, 1);
        model.create(backups, name);
    }

    @Test
    void everyObjectStaysLockedForThePeriodAfterEachBackup() {
        Random random = new Random(1);
        for (int run = 0; run < 40; run++) {
            backUp("b" + run, Duration.ofHours(1 + random.nextInt(100)));
            bucket.write("_clusters/id/key/record-" + run, new byte[1]);
            ModelBackups.prune(backups, ModelVolume.NAME, 1 + random.nextInt(4));
            if (random.nextInt(8) == 0) {
                protection =
                        new Protection(protection.kind(), Duration.ofDays(1 + random.nextInt(60)));
            }
            int failing = requests + 1 + random.nextInt(3);
            beforeLock =
                    _ -> {
                        if (requests == failing) {
                            throw new StorageException(ErrorCode.UNAVAILABLE, "the store is down");
                        }
                    };
            assertFails(ErrorCode.UNAVAILABLE, "the store is down", this::extend);
            extendAndCheck();
        }
    }

    @Test
    void anOldPackIsExtendedOnceInEachStep() {
        String shared = model.packOf("first", 1, 0);
        for (int day = 0; day < 28; day++) {
            backUp("b" + day, Duration.ofDays(1));
            extendAndCheck();
        }
        assertEquals(5, extensions.get(shared));
        assertTrue(
                ends.getOrDefault(shared, Instant.MAX)
                        .isBefore(model.store.instant().plus(Duration.ofDays(35))));
        requests = 0;
        backUp("last", Duration.ofHours(1));
        extendAndCheck();
        assertTrue(requests < 40, requests + " requests");
    }

    @Test
    void aLockThatSomeoneElseHasSetDoesNotEndTheExtension() {
        backUp("second", Duration.ofDays(1));
        extend();
        Instant next =
                ends.getOrDefault(model.packOf("first", 1, 0), Instant.EPOCH)
                        .plus(PERIOD.dividedBy(4));
        ends.put("db/backups/second", next.plusSeconds(1));
        backUp("third", Duration.ofDays(7));
        extendAndCheck();
    }

    @Test
    void shortLivedAndForeignObjectsAreNotExtended() {
        List<String> names =
                List.of("db/lock", "db/hold-first@1", "db/checkpoints/1", "db/notes", "_probe");
        names.forEach(name -> bucket.write(name, new byte[0]));
        extend();
        assertEquals(List.of(), names.stream().filter(extensions::containsKey).toList());
    }

    @Test
    void aStoreThatIgnoresLocksIsNoticed() {
        ignoresLocks = true;
        assertFails(ErrorCode.IO, "has not applied it", this::extend);
    }

    @Test
    void anObjectIsSkippedOnlyIfItIsReallyGone() {
        beforeLock =
                _ -> {
                    throw new StorageException(ErrorCode.NOT_FOUND, "a false answer");
                };
        assertFails(ErrorCode.NOT_FOUND, "a false answer", this::extend);
        beforeLock = _ -> model.store.delete("db/backups/first");
        extendAndCheck();
    }

    @Test
    void aBucketWhoseLocksCannotBeExtendedCausesAWarning() {
        protection = Protection.of(Protection.Kind.VERSIONS);
        extend();
        assertEquals(List.of(), model.warnings);
        protection = Protection.of(Protection.Kind.UNKNOWN);
        extend();
        assertTrue(
                model.warnings.toString().contains("no lock is extended"),
                model.warnings::toString);
        assertEquals(0, requests);
    }
}
