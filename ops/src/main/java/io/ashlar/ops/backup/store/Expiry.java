package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.BackupTask;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which backups have expired under a {@link BackupTask.Keep}. It deletes nothing itself.
 *
 * @param deletable tests whether a backup will really be deleted if it has expired
 */
record Expiry(
        BackupTask.Keep retention, BackupHealth health, Predicate<Backup> deletable, Instant now) {
    private static final Duration CLOCK_TOLERANCE = Duration.ofDays(1);
    private static final BackupTask.Keep NEWEST = BackupTask.Keep.newest(1);

    /**
     * Returns the expired backups of these chains. The retention applies to each chain and owner
     * separately. A damaged backup is kept like any other, but does not count toward the
     * retention's limits, so it never causes an intact backup to expire.
     *
     * @throws StorageException {@code INVALID} if the backups' times show that a clock was wrong
     */
    List<Backup> of(List<Chain> chains) {
        List<Backup> expired = new ArrayList<>();
        for (Chain chain : chains) {
            List<Backup> backups = backups(chain.roots());
            checkTimes(backups);
            Set<Backup> kept = new HashSet<>();
            for (String owner : chain.roots().stream().map(Root::owner).distinct().toList()) {
                Chain owned = chain.only(root -> root.owner().equals(owner));
                kept.addAll(keptAfterChecks(owned));
                kept.addAll(keptWithoutUnprotected(owned));
            }
            backups.stream().filter(Predicate.not(kept::contains)).forEach(expired::add);
        }
        return expired;
    }

    /**
     * Returns what the schedule that has stored {@code made} may prune: its own backups, and those
     * of removed schedules and of predecessors with the same owner.
     */
    static List<Chain> scopeAfter(Root made, Chain chain, Set<Long> existing) {
        return Stream.of(chain.only(root -> mayPrune(made, root, existing)))
                .filter(scope -> !scope.roots().isEmpty())
                .toList();
    }

    private static boolean mayPrune(Root made, Root root, Set<Long> existing) {
        if (made.schedule().isEmpty() || root.schedule().isEmpty()) {
            return false;
        }
        long id = root.schedule().get().id();
        boolean own = root.identity().equals(made.identity());
        return (own && id == made.schedule().get().id())
                || (!(own && existing.contains(id))
                        && Objects.equals(root.extension().owner(), made.extension().owner()));
    }

    /**
     * The backups of an unprotected schedule may be a tenant's, so they displace none of the
     * operator's. They still expire as the operator adds newer ones.
     */
    private Set<Backup> keptWithoutUnprotected(Chain chain) {
        Chain others = chain.only(root -> !root.records(BackupOwner.UNKNOWN));
        return others.roots().size() < chain.roots().size()
                        && others.roots().stream()
                                .anyMatch(root -> root.records(BackupOwner.OPERATOR))
                ? keptAfterChecks(others)
                : Set.of();
    }

    private Set<Backup> keptAfterChecks(Chain chain) {
        Set<Backup> kept = kept(chain);
        while (!canReplaceTheOthers(kept, backups(chain.roots()))) {
            kept = kept(chain);
        }
        return kept;
    }

    private static List<Backup> backups(List<Root> roots) {
        return roots.stream().map(Root::backup).toList();
    }

    /**
     * The backups of one volume to keep. They include the newest of each timeline, because the last
     * backup before a rollback of the cluster has data that no later one has.
     */
    private Set<Backup> kept(Chain chain) {
        List<Root> roots = chain.roots();
        Set<Backup> kept = kept(retention, backups(roots));
        kept.addAll(kept(BackupTask.Keep.newest(retention.last()), onePerPeriod(roots)));
        roots.stream()
                .collect(
                        Collectors.groupingBy(
                                root -> List.of(root.identity(), root.extension().timeline())))
                .values()
                .stream()
                .filter(timeline -> !chain.continued().contains(timeline.getLast()))
                .forEach(timeline -> kept.addAll(kept(NEWEST, backups(timeline))));
        return kept;
    }

    /**
     * After a schedule's period has grown, its more frequent backups count once for each new
     * period. Otherwise they would displace the older ones early.
     */
    private static List<Backup> onePerPeriod(List<Root> roots) {
        long period =
                roots.getLast().schedule().map(BackupDetails.Schedule::everySeconds).orElse(1L);
        Set<Long> periods = new HashSet<>();
        List<Backup> counted = new ArrayList<>();
        for (Root root : roots.reversed()) {
            if (periods.add(time(root.backup()).getEpochSecond() / period)
                    || root.schedule().filter(made -> made.everySeconds() < period).isEmpty()) {
                counted.add(root.backup());
            }
        }
        return counted.reversed();
    }

    private Set<Backup> kept(BackupTask.Keep rules, List<Backup> backups) {
        List<Backup> candidates = new ArrayList<>(backups);
        Set<Backup> kept = new HashSet<>();
        boolean damaged = true;
        while (damaged && kept.size() < backups.size()) {
            damaged = false;
            for (Backup backup : RetentionRules.keep(rules, candidates, Backup::atMillis)) {
                if (kept.add(backup) && !health.isIntact(backup)) {
                    candidates.remove(backup);
                    damaged = true;
                }
            }
        }
        return kept;
    }

    /**
     * Looks for damage that is not known yet in each kept backup that follows expired ones. It is
     * compared with the oldest of them: data that it shares with that one is also in the others.
     */
    private boolean canReplaceTheOthers(Set<Backup> kept, List<Backup> backups) {
        List<Backup> replaced = new ArrayList<>();
        for (Backup backup : backups) {
            if (!kept.contains(backup) && deletable.test(backup)) {
                replaced.add(backup);
            } else if (kept.contains(backup) && health.isIntact(backup) && !replaced.isEmpty()) {
                if (!health.canReplace(backup, replaced.getFirst())) {
                    return false;
                }
                replaced.clear();
            }
        }
        return true;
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
