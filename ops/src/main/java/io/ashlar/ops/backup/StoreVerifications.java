package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.Protection;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.StoreLocation;
import java.util.List;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and changes what the mapping tables record of the stores' periodic verification. */
public record StoreVerifications(MetadataClient metadata) {
    private static final Logger LOG = LoggerFactory.getLogger(StoreVerifications.class);
    private static final int MAX_ATTEMPTS = 16;

    public Answer.NamedStores list() {
        return metadata.ask(new Query.ListStores(), Answer.NamedStores.class);
    }

    /** Returns the row of a registered store. The leader may not have stored it yet. */
    public static VerificationRow of(Answer.NamedStores all, StoreRow store) {
        return all.verifications().stream()
                .filter(row ->
                        row.store().equals(store.name()) || row.location().equals(store.location()))
                .findAny()
                .orElse(VerificationRow.initial(store.location(), store.name(), all.nowMillis()));
    }

    /** Returns the row of a location. The leader may not have stored it yet. */
    public static VerificationRow at(Answer.NamedStores all, String location) {
        return all.verifications().stream()
                .filter(row -> row.location().equals(location))
                .findAny()
                .orElse(VerificationRow.initial(location, "", all.nowMillis()));
    }

    /**
     * Extends the locks of these volumes' backups. A bucket whose locks cannot be extended is a
     * reminder in the cluster's status, until a later backup can extend them.
     */
    public void extendLocks(Backups backups, String location, List<String> volumes) {
        Protection protection = backups.extendLocks(volumes);
        String warning = protection.leavesLocksUnextended() ? protection.description() : "";
        try {
            String key = StoreLocation.of(location);
            if (!at(list(), key).lockWarning().equals(warning)) {
                change(key, (row, _) -> row.withLockWarning(warning));
            }
        } catch (StorageException e) {
            // Only stores that the cluster uses have a row, and none has one during an upgrade.
            LOG.debug("the protection of {} is not recorded: {}", location, e.getMessage());
        }
    }

    /**
     * Changes a row, and starts again if another process was faster.
     *
     * @param change gets the row and the leader's time. It may be applied to its own result
     * @throws StorageException {@code NOT_FOUND} if the cluster does not use the store
     */
    public VerificationRow change(
            String location, BiFunction<VerificationRow, Long, VerificationRow> change) {
        for (int attempt = 1; ; attempt++) {
            Answer.NamedStores all = list();
            VerificationRow row = at(all, location);
            VerificationRow next = change.apply(row, all.nowMillis());
            try {
                if (!next.equals(row) || row.version() == 0) {
                    metadata.submit(new Command.ChangeVerification(next), Answer.Done.class);
                }
                return next;
            } catch (StorageException e) {
                if (e.code() != ErrorCode.CONFLICT || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
