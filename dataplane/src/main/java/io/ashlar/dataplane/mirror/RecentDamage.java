package io.ashlar.dataplane.mirror;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.StoreAnswer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Keeps a mirror's latest scrub reports for the next coordinator. One that takes over only to
 * repair blocks would otherwise step down before the scrub repeats them.
 */
final class RecentDamage {

    private static final int MAX_PAGES = 256;
    private static final long MAX_AGE = Duration.ofSeconds(10).toNanos();

    private record Report(StoreAnswer.Corrupt found, long at) {}

    private final SequencedMap<Long, Report> byPage = new LinkedHashMap<>();

    /** Replaces the report for one page. */
    void add(StoreAnswer.Corrupt found, long now) {
        if (found.bad().length > 0) {
            byPage.putLast(found.bad()[0] / Blocks.PER_PAGE, new Report(found, now));
        }
        if (byPage.size() > MAX_PAGES) {
            byPage.pollFirstEntry();
        }
    }

    /** Forgets a page that a coordinator is repairing. */
    void repairing(long page) {
        byPage.remove(page);
    }

    /** Returns the recent reports, and forgets all. */
    List<StoreAnswer.Corrupt> take(long now) {
        List<StoreAnswer.Corrupt> recent =
                byPage.values().stream()
                        .filter(report -> now - report.at() < MAX_AGE)
                        .map(Report::found)
                        .toList();
        byPage.clear();
        return recent;
    }
}
