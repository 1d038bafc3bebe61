package io.ashlar.metadata.catalog.audit;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AuditEntry;
import io.ashlar.metadata.model.AuditEntry.Kind;
import io.ashlar.metadata.model.AuditRow;
import io.ashlar.metadata.model.Caller;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Writes and reads the table of audit records. A key is the kind in its highest byte, and the
 * record's number, so that each kind expires from its own beginning.
 */
public final class AuditLog {

    /** Bounds the space that a token can make the log take. */
    static final long MAX_DAILY_CHANGES = 1_000_000;

    private static final String LAST = "last";
    private static final int KIND_SHIFT = 56;
    private static final int DAY_SHIFT = 32;
    private static final int MAX_ROWS = 1000;

    /**
     * The most numbers that one query passes, so that a rare actor's records take no long query.
     */
    private static final int MAX_SCANNED = 20 * MAX_ROWS;

    /** Each new record removes up to this many expired ones of its kind. */
    private static final int MAX_EXPIRED = 4;

    private AuditLog() {}

    /** Adds a record. */
    public static void append(Tables tables, long atMillis, AuditEntry entry) {
        long number = counter(tables, LAST) + 1;
        expire(tables, entry.kind(), atMillis);
        tables.put(Schema.AUDIT, key(entry.kind(), number), new AuditRow(number, atMillis, entry));
        tables.put(Schema.AUDIT_COUNTERS, LAST, number);
        if (entry.kind() == Kind.CHANGE && entry.actor().startsWith(Caller.TOKEN)) {
            tables.put(
                    Schema.AUDIT_COUNTERS,
                    entry.actor(),
                    day(atMillis) + changesToday(tables, entry.actor(), atMillis) + 1);
        }
    }

    /** The counter of a kind saves a scan of the deleted keys, which RocksDB keeps for a while. */
    private static void expire(Tables tables, Kind kind, long nowMillis) {
        for (int removed = 0; removed < MAX_EXPIRED; removed++) {
            List<AuditRow> oldest = rows(tables, kind, 0, counter(tables, LAST), 1);
            if (oldest.isEmpty()
                    || nowMillis - oldest.getFirst().atMillis() <= kind.retention().toMillis()) {
                return;
            }
            long number = oldest.getFirst().number();
            tables.remove(Schema.AUDIT, key(kind, number));
            tables.put(Schema.AUDIT_COUNTERS, kind.name(), number + 1);
        }
    }

    /** Returns how many changes a token has made since midnight in UTC. */
    static long changesToday(TablesView tables, String actor, long nowMillis) {
        long count = counter(tables, actor) - day(nowMillis);
        return count >>> DAY_SHIFT == 0 ? count : 0;
    }

    private static long day(long millis) {
        return Duration.ofMillis(millis).toDays() << DAY_SHIFT;
    }

    /** Answers a query. */
    public static Answer read(TablesView tables, Query.ReadAudit q) {
        long end = counter(tables, LAST) + 1;
        int wanted = Math.clamp(q.count(), 0, MAX_ROWS);
        List<AuditRow> found = new ArrayList<>();
        // The position is just before the record of this number.
        long position = Math.clamp(q.position(), 1, end);
        long limit = q.backwards() ? 1 : end;
        for (int scanned = 0;
                scanned < MAX_SCANNED && position != limit && found.size() < wanted;
                scanned += MAX_ROWS) {
            long next = Math.clamp(position + (q.backwards() ? -MAX_ROWS : MAX_ROWS), 1, end);
            List<AuditRow> rows =
                    between(tables, Math.min(position, next), Math.max(position, next) - 1);
            for (AuditRow row : q.backwards() ? rows.reversed() : rows) {
                if (q.filter().selects(row.entry())) {
                    found.add(row);
                }
                if (found.size() == wanted) {
                    next = row.number() + (q.backwards() ? 0 : 1);
                    break;
                }
            }
            position = next;
        }
        return new Answer.AuditRows(found, position, position != limit);
    }

    private static List<AuditRow> between(TablesView tables, long first, long last) {
        return Stream.of(Kind.values())
                .flatMap(kind -> rows(tables, kind, first, last, MAX_ROWS).stream())
                .sorted(Comparator.comparingLong(AuditRow::number))
                .toList();
    }

    private static List<AuditRow> rows(
            TablesView tables, Kind kind, long first, long last, int count) {
        long kept = Math.max(first, counter(tables, kind.name()));
        return kept > last
                ? List.of()
                : tables.table(Schema.AUDIT).page(key(kind, kept), key(kind, last), count).stream()
                        .map(Map.Entry::getValue)
                        .toList();
    }

    private static long key(Kind kind, long number) {
        return (long) List.of(Kind.values()).indexOf(kind) << KIND_SHIFT | number;
    }

    private static long counter(TablesView tables, String name) {
        return tables.table(Schema.AUDIT_COUNTERS).get(name).orElse(0L);
    }
}
