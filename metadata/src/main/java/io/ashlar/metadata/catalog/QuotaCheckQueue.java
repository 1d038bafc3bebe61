package io.ashlar.metadata.catalog;

import io.ashlar.metadata.catalog.rules.StorageQuotaRule;
import io.ashlar.metadata.model.ScheduleRow;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/**
 * Paces the runs of the snapshot schedules that a quota limits. The check of each run reads all
 * volumes under the quota's prefix, and schedules are due at the same moments, so together they
 * could occupy the leader for minutes. Not thread-safe.
 */
final class QuotaCheckQueue {
    /** The pause for each volume that a check reads, which is about four times its cost. */
    private static final long NANOS_PER_VOLUME = 200_000;

    /** Runs start at once until their pauses add up to this time. */
    private static final long BURST_NANOS = Duration.ofSeconds(1).toNanos();

    /** The pause that each waiting schedule will cause, in the order of arrival. */
    private final SequencedMap<Long, Long> waiting = new LinkedHashMap<>();

    private long pauseNanos;
    private long polledAt;

    /** Returns those of the due schedules that may run now; {@code nanos} is a monotonic time. */
    List<ScheduleRow> admit(TablesView tables, List<ScheduleRow> due, long nanos) {
        pauseNanos -= Math.clamp(nanos - polledAt, 0, pauseNanos);
        polledAt = nanos;
        waiting.keySet().retainAll(due.stream().map(ScheduleRow::id).collect(Collectors.toSet()));
        List<TokenRow> tokens = due.isEmpty() ? List.of() : tables.tokens().rows();
        for (ScheduleRow row : due) {
            if (!waiting.containsKey(row.id())) {
                long volumes =
                        StorageQuotaRule.limitedPrefixes(tables, tokens, row).stream()
                                .mapToLong(prefix ->
                                        tables.table(Schema.PREFIX_USAGE).require(prefix).volumes())
                                .sum();
                if (volumes > 0) {
                    waiting.put(row.id(), volumes * NANOS_PER_VOLUME);
                }
            }
        }
        while (!waiting.isEmpty() && pauseNanos < BURST_NANOS) {
            pauseNanos += waiting.pollFirstEntry().getValue();
        }
        return due.stream().filter(row -> !waiting.containsKey(row.id())).toList();
    }
}
