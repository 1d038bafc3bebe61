package io.ashlar.dataplane.server;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.InSyncMirror;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.function.UnaryOperator;

/** Walks the in-sync mirrors of a device, and reports those that were rolled back. Thread-safe. */
final class RollbackReports {
    private static final Logger LOG = LoggerFactory.getLogger(RollbackReports.class);

    private final MetadataClient client;
    private final Holder self;

    RollbackReports(MetadataClient client, Holder self) {
        this.client = client;
        this.self = self;
    }

    /**
     * What one walk found.
     *
     * @param listed how many in-sync mirrors the device has
     * @param reported how many of them were reported
     */
    record Walk(int listed, int reported) {}

    /** Reports every in-sync mirror; again where a set changed between the list and the report. */
    void all(DeviceId device) {
        Walk last;
        do {
            last = some(device, UnaryOperator.identity());
        } while (last.reported() > 0);
    }

    /**
     * Reports the mirrors that {@code rolledBack} selects from each page. A metadata group with
     * peers of an earlier version cannot record them.
     *
     * @throws StorageException if the metadata group does not answer
     */
    Walk some(DeviceId device, UnaryOperator<List<InSyncMirror>> rolledBack) {
        int listed = 0;
        int reported = 0;
        long after = 0;
        do {
            if (!(checked(client.ask(new Query.ListInSyncMirrors(device, after)))
                    instanceof Answer.InSyncMirrors page)) {
                break;
            }
            listed += page.mirrors().size();
            List<InSyncMirror> found = rolledBack.apply(page.mirrors());
            if (!found.isEmpty()) {
                if (checked(client.submit(new Command.ReportRollback(self, device, found)))
                        instanceof Answer.Rejected rejected) {
                    LOG.error(
                            "device {} has mirrors that were rolled back, and that cannot be recorded: {}",
                            device,
                            rejected.message());
                    return new Walk(listed, 0);
                }
                reported += found.size();
            }
            after = page.next();
        } while (after != 0);
        return new Walk(listed, reported);
    }

    private static Answer checked(Answer answer) {
        if (answer instanceof Answer.Rejected no && no.code() != ErrorCode.WRONG_VERSION) {
            throw new StorageException(no.code(), no.message());
        }
        return answer;
    }
}
