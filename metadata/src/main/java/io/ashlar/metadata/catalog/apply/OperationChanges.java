package io.ashlar.metadata.catalog.apply;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.catalog.apply.Outcome.Applied;
import io.ashlar.metadata.catalog.apply.Outcome.Stale;
import io.ashlar.metadata.catalog.rules.OperationRule;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.Tables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Applies the events of long operations, and bounds their table. */
final class OperationChanges {
    private OperationChanges() {}

    static Outcome started(Tables tables, Event.OperationStarted e) {
        OperationRow row = e.operation().row();
        long now = row.updatedAtMillis();
        boolean isNext =
                OperationRule.find(tables, row.id())
                        .map(StoredOperation::row)
                        .map(before ->
                                before.token() == row.token()
                                        && before.fingerprint() == row.fingerprint()
                                        && before.attempt() == row.attempt() - 1
                                        && OperationRule.mayRestart(before, now))
                        .orElse(row.attempt() == 1);
        if (!isNext
                || OperationRule.isBusy(tables, row.token(), now)
                || OperationRule.isInUse(tables, row.volume(), now)) {
            return new Stale("operation " + row.id() + " or another one started meanwhile");
        }
        tables.put(Schema.OPERATIONS, e.operation().key(), e.operation());
        tables.put(Schema.OPERATION_OWNERS, row.id(), row.token());
        evict(tables, row.token(), now);
        return new Applied(new Answer.Operations(List.of(row), true, now));
    }

    /** Removes a token's expired operations, and the oldest inactive ones beyond the limit. */
    private static void evict(Tables tables, long token, long nowMillis) {
        List<OperationRow> rows = new ArrayList<>(OperationRule.of(tables, token));
        rows.sort(Comparator.comparingLong(OperationRow::updatedAtMillis));
        int stored = rows.size();
        for (OperationRow row : rows) {
            if (OperationRule.isExpired(row, nowMillis)
                    || (stored > OperationRule.MAX_STORED
                            && !OperationRule.isActive(row, nowMillis))) {
                remove(tables, row);
                stored--;
            }
        }
    }

    static Outcome updated(Tables tables, Event.OperationUpdated e) {
        Optional<StoredOperation> found = OperationRule.running(tables, e.attempt(), e.atMillis());
        if (found.isEmpty()) {
            return new Stale(e.attempt() + " has ended");
        }
        OperationRow before = found.get().row();
        Optional<ErrorCode> error =
                before.cancelling() && e.state() == OperationRow.State.RUNNING
                        ? before.error()
                        : e.error();
        OperationRow row = before.updated(e.state(), e.progress(), e.result(), error, e.atMillis());
        tables.put(Schema.OPERATIONS, found.get().key(), found.get().with(row));
        return Outcome.DONE;
    }

    static Outcome cancelled(Tables tables, Event.OperationCancelled e) {
        Optional<StoredOperation> found = OperationRule.running(tables, e.attempt(), e.atMillis());
        if (found.isEmpty()) {
            return new Stale(e.attempt() + " has ended");
        }
        tables.put(
                Schema.OPERATIONS,
                found.get().key(),
                found.get().with(found.get().row().asCancelling()));
        return Outcome.DONE;
    }

    /** Removes the operations of a revoked token, which fences those that run. */
    static void forget(Tables tables, long token) {
        OperationRule.of(tables, token).forEach(row -> remove(tables, row));
    }

    private static void remove(Tables tables, OperationRow row) {
        tables.remove(Schema.OPERATIONS, new TokenKey(row.token(), row.id()));
        tables.remove(Schema.OPERATION_OWNERS, row.id());
    }
}
