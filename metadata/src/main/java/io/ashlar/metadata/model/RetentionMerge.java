package io.ashlar.metadata.model;

import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.BackupTask.Keep;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Combines the retention policies of two backup schedules. */
final class RetentionMerge {

    /** The least time between the backups that each rule keeps, in the order of {@link Keep}. */
    private static final List<Long> SPACING_SECONDS =
            Stream.of(0, 1, 24, 7 * 24, 28 * 24)
                    .map(hours -> Duration.ofHours(hours).toSeconds())
                    .toList();

    private RetentionMerge() {}

    /** Returns a policy that keeps what either one keeps. */
    static Keep union(Keep a, Keep b) {
        if (a.equals(Keep.ALL) || b.equals(Keep.ALL)) {
            return Keep.ALL;
        }
        return new Keep(
                Math.max(a.last(), b.last()),
                Math.max(a.hourly(), b.hourly()),
                Math.max(a.daily(), b.daily()),
                Math.max(a.weekly(), b.weekly()),
                Math.max(a.monthly(), b.monthly()));
    }

    /**
     * Extends a policy so that it reaches as far back after its schedule's period is shortened. The
     * last 30 daily backups cover a month, but the last 30 hourly ones do not. The coarsest rule
     * that keeps a backup of each former period therefore takes over from the finer rules.
     */
    static Keep forShorterPeriod(Keep keep, Period former, Period shorter) {
        if (former.equals(shorter)) {
            return keep;
        }
        int[] counts = {keep.last(), keep.hourly(), keep.daily(), keep.weekly(), keep.monthly()};
        int coarsest = 0;
        long backups = 0;
        for (int rule = 0;
                rule < counts.length && SPACING_SECONDS.get(rule) <= former.seconds();
                rule++) {
            coarsest = rule;
            backups = Math.max(backups, counts[rule]);
        }
        long spacing = Math.max(SPACING_SECONDS.get(coarsest), shorter.seconds());
        double needed = Math.ceil((double) backups * former.seconds() / spacing);
        // A rule by time also counts the current hour, day, week or month, which may have just
        // begun.
        counts[coarsest] = (int) (coarsest > 0 && backups > 0 ? needed + 1 : needed); // saturates
        return new Keep(counts[0], counts[1], counts[2], counts[3], counts[4]);
    }
}
