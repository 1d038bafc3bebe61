package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.model.OperationAttempt;
import io.ashlar.metadata.model.OperationRow;
import io.ashlar.metadata.model.StoredOperation;
import io.ashlar.metadata.model.TokenKey;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Checks on long operations, shared by planning, applying and queries. */
public final class OperationRule {

    /** The maximum number of a token's operations that run at once. */
    public static final int MAX_RUNNING = 8;

    /** The maximum number of stored operations of a token. */
    public static final int MAX_STORED = 100;

    private static final long KEEP_MILLIS = Duration.ofHours(24).toMillis();

    private OperationRule() {}

    /** Returns an operation, even if it has expired. */
    public static Optional<StoredOperation> find(TablesView tables, UUID id) {
        return tables.table(Schema.OPERATION_OWNERS)
                .get(id)
                .flatMap(token -> tables.table(Schema.OPERATIONS).get(new TokenKey(token, id)));
    }

    /**
     * Returns the operation if this attempt of it is running. An attempt that counts as interrupted
     * never runs again, because users may have acted on that.
     */
    public static Optional<StoredOperation> running(
            TablesView tables, OperationAttempt attempt, long nowMillis) {
        return find(tables, attempt.operation())
                .filter(found -> found.row().attempt() == attempt.attempt())
                .filter(found -> isActive(found.row(), nowMillis));
    }

    /** Whether this attempt is running, and no other volume has taken its volume's name. */
    public static boolean mayWork(TablesView tables, OperationAttempt attempt, long nowMillis) {
        return running(tables, attempt, nowMillis)
                .filter(found -> !isReplaced(tables, found))
                .isPresent();
    }

    /** Whether another volume has taken the name of the operation's volume. */
    public static boolean isReplaced(TablesView tables, StoredOperation operation) {
        long now = volumeId(tables, operation.row().volume());
        return operation.volumeId() != 0 && now != 0 && now != operation.volumeId();
    }

    /** Returns the id of the volume with this name, or 0. */
    public static long volumeId(TablesView tables, String name) {
        return tables.names().get(name).map(VolumeId::value).orElse(0L);
    }

    /** Whether an operation of any token is working on the volume with this name. */
    public static boolean isInUse(TablesView tables, String volume, long nowMillis) {
        List<OperationRow> found = new ArrayList<>();
        if (!volume.isEmpty()) {
            tables.table(Schema.OPERATIONS)
                    .scan((_, stored) -> {
                        if (stored.row().volume().equals(volume)
                                && isActive(stored.row(), nowMillis)) {
                            found.add(stored.row());
                        }
                    });
        }
        return !found.isEmpty();
    }

    /** Returns the stored operations of a token. */
    public static List<OperationRow> of(TablesView tables, long token) {
        return tables
                .table(Schema.OPERATIONS)
                .rows(TokenKey.first(token), TokenKey.last(token))
                .stream()
                .map(StoredOperation::row)
                .toList();
    }

    /** Whether a process is still working on an operation. */
    public static boolean isActive(OperationRow row, long nowMillis) {
        return row.state() == OperationRow.State.RUNNING && !row.interrupted(nowMillis);
    }

    /** Whether an operation is too old to be shown. It is removed when its token starts another. */
    public static boolean isExpired(OperationRow row, long nowMillis) {
        return nowMillis - row.updatedAtMillis() >= KEEP_MILLIS;
    }

    /** Whether a further attempt of an operation may start. */
    public static boolean mayRestart(OperationRow row, long nowMillis) {
        return row.state() == OperationRow.State.FAILED
                || row.interrupted(nowMillis)
                || isExpired(row, nowMillis);
    }

    /** Whether a token already runs as many operations as it may. */
    public static boolean isBusy(TablesView tables, long token, long nowMillis) {
        return of(tables, token).stream().filter(row -> isActive(row, nowMillis)).count()
                >= MAX_RUNNING;
    }
}
