package io.ashlar.metadata.model;

import io.ashlar.common.api.Internal;
import java.util.UUID;

/**
 * A row of the operations table.
 *
 * @param starter the id that the caller who started the latest attempt chose
 */
@Internal
public record StoredOperation(OperationRow row, UUID starter) {

    /** Returns its key in the table. */
    public TokenKey key() {
        return new TokenKey(row.token(), row.id());
    }
}
