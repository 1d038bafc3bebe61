package io.ashlar.metadata.model;

import java.util.UUID;

/**
 * A row of the operations table.
 *
 * @param starter the id that the caller who started the latest attempt chose
 * @param volumeId the id of the volume that had the name at the first attempt; 0 if none had
 */
public record StoredOperation(OperationRow row, UUID starter, long volumeId) {

    /** Returns a copy with this row. */
    public StoredOperation with(OperationRow next) {
        return new StoredOperation(next, starter, volumeId);
    }

    /** Returns its key in the table. */
    public TokenKey key() {
        return new TokenKey(row.token(), row.id());
    }
}
