package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Decides which backups have expired under a {@link Retention}. It deletes nothing itself. */
final class Expiry {
    private static final Duration CLOCK_TOLERANCE = Duration.ofDays(1);

    private final Retention retention;
    private final Predicate<Backup> intact;
    private final Instant now;

    /**
     * Creates an instance. {@code intact} tests whether a backup is undamaged, and is called only
     * for backups that the retention would keep.
     */
    Expiry(Retention retention, Predicate<Backup> intact, Instant now) {
        this.retention = retention;
        this.intact = intact;
        this.now = now;
    }

    /**
     * Returns the expired backups among {@code roots}, which must be sorted as in {@link Roots}.
     * The retention applies to each volume separately. A damaged backup is kept like any other, but
     * does not count toward the retention's limits, so it never causes an intact backup to expire.
     *
     * @throws StorageException {@code INVALID} if the backups' times show that a clock was wrong
     */
    List<Backup> of(List<Root> roots) {
        List<Backup> expired = new ArrayList<>();
        for (List<Root> group : Roots.byIdentity(roots)) {
            List<Backup> backups = group.stream().map(Root::backup).toList();
            checkTimes(backups);
            Set<Backup> kept = kept(backups);
            backups.stream().filter(backup -> !kept.contains(backup)).forEach(expired::add);
        }
        return expired;
    }

    private Set<Backup> kept(List<Backup> backups) {
        List<Backup> candidates = new ArrayList<>(backups);
        Set<Backup> kept = new HashSet<>();
        boolean damaged = true;
        while (damaged && kept.size() < backups.size()) {
            damaged = false;
            for (Backup backup : retention.keep(candidates)) {
                if (kept.add(backup) && !intact.test(backup)) {
                    candidates.remove(backup);
                    damaged = true;
                }
            }
        }
        return kept;
    }

    private void checkTimes(List<Backup> backups) {
        Backup newest = backups.getLast();
        if (time(newest).isAfter(now.plus(CLOCK_TOLERANCE))) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s, but this machine's clock says %s: one of the clocks is wrong, and nothing was deleted"
                            .formatted(dated(newest), now.truncatedTo(ChronoUnit.SECONDS)));
        }
        for (int i = 1; retention.usesTime() && i < backups.size(); i++) {
            if (time(backups.get(i - 1)).isAfter(time(backups.get(i)).plus(CLOCK_TOLERANCE))) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "%s, but the later %s: a clock was wrong, and nothing was deleted; delete the misdated backup, or prune with --keep only"
                                .formatted(dated(backups.get(i - 1)), dated(backups.get(i))));
            }
        }
    }

    private static Instant time(Backup backup) {
        return Instant.ofEpochMilli(backup.atMillis());
    }

    private static String dated(Backup backup) {
        return "backup '%s@%s' is dated %s"
                .formatted(
                        backup.volume(),
                        backup.name(),
                        time(backup).truncatedTo(ChronoUnit.SECONDS));
    }
}
