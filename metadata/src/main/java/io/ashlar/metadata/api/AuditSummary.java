package io.ashlar.metadata.api;

import static io.ashlar.metadata.model.AuditEntry.SEVERAL;

import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.TokenRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects the audit entries of requests that anyone can repeat at will, such as refusals. The
 * first of its kind is passed on at once, and its repetitions as one count at the end of a period.
 * A period therefore yields a bounded number of entries. Thread-safe.
 */
public final class AuditSummary {

    private final long periodNanos;
    private final boolean countsRepeats;

    /**
     * So many entries are kept apart. As many again are counted by actor and source, and the rest
     * together.
     */
    private final int maxDistinct;

    /** The entries of this period without their details, and how often each was repeated. */
    private final Map<AuditEntry, Long> repeats = new LinkedHashMap<>();

    private final List<AuditEntry> pending = new ArrayList<>();
    private long since;

    private AuditSummary(Duration period, int maxDistinct, boolean countsRepeats) {
        this.periodNanos = period.toNanos();
        this.maxDistinct = maxDistinct;
        this.countsRepeats = countsRepeats;
    }

    public static AuditSummary ofRefusals() {
        return new AuditSummary(Duration.ofMinutes(10), 50, true);
    }

    /** Returns a summary that passes on each token's first request from an address in an hour. */
    public static AuditSummary ofSignIns() {
        return new AuditSummary(Duration.ofHours(1), 2 * TokenRow.MAX_TOKENS, false);
    }

    public synchronized void add(AuditEntry entry, long nowNanos) {
        if (repeats.isEmpty()) {
            since = nowNanos;
        }
        AuditEntry key =
                new AuditEntry(
                        entry.kind(),
                        entry.actor(),
                        entry.source(),
                        entry.action(),
                        entry.subject(),
                        entry.result(),
                        "",
                        1);
        if (!repeats.containsKey(key) && repeats.size() >= maxDistinct) {
            key =
                    new AuditEntry(
                            entry.kind(),
                            entry.actor(),
                            entry.source(),
                            SEVERAL,
                            SEVERAL,
                            entry.result(),
                            "",
                            1);
            if (!repeats.containsKey(key) && repeats.size() >= 2 * maxDistinct) {
                key =
                        new AuditEntry(
                                entry.kind(),
                                SEVERAL,
                                SEVERAL,
                                SEVERAL,
                                SEVERAL,
                                entry.result(),
                                "",
                                1);
            }
        }
        if (repeats.merge(key, 0L, (count, _) -> count + 1) == 0) {
            pending.add(entry);
        }
    }

    /** Returns the entries to record. They are returned again until {@link #recorded} is called. */
    public synchronized List<AuditEntry> due(long nowNanos) {
        // While nothing can be recorded, the period goes on, which bounds the memory.
        if (pending.isEmpty() && nowNanos - since >= periodNanos) {
            repeats.forEach((key, count) -> {
                if (count > 0 && countsRepeats) {
                    pending.add(key.times(count));
                }
            });
            repeats.clear();
        }
        return pending.stream().limit(Command.RecordAudit.MAX_ENTRIES).toList();
    }

    /** Forgets the entries that {@link #due} has last returned. */
    public synchronized void recorded(List<AuditEntry> entries) {
        if (pending.size() >= entries.size()
                && pending.subList(0, entries.size()).equals(entries)) {
            pending.subList(0, entries.size()).clear();
        }
    }

    /**
     * Sends what is due. A group that does not know the audit log yet refuses it, and it is
     * dropped.
     */
    public void report(MetadataClient group, long nowNanos) {
        List<AuditEntry> due = due(nowNanos);
        if (!due.isEmpty()) {
            var _ = group.submit(new Command.RecordAudit(due));
            recorded(due);
        }
    }
}
