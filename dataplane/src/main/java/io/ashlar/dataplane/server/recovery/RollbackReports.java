package io.ashlar.dataplane.server.recovery;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.InSyncMirror;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Fetches the list of a device's in-sync mirrors from the metadata group, page by page, and reports
 * to the group those that were restored to an older state. Thread-safe.
 */
public record RollbackReports(MetadataClient client, Holder self) {

    /**
     * The result of one pass over a device.
     *
     * @param listed the number of in-sync mirrors on the device
     * @param reported the number of mirrors that were reported as rolled back
     */
    record Walk(int listed, int reported) {}

    /**
     * Reports every in-sync mirror, and repeats until none is left: an in-sync set may change
     * between the listing and the report.
     */
    public void all(DeviceId device) {
        Walk last;
        do {
            last = some(device, UnaryOperator.identity());
        } while (last.reported() > 0);
    }

    /**
     * Reports the mirrors that {@code rolledBack} selects from each page.
     *
     * @throws StorageException {@code UNAVAILABLE} if the metadata group does not answer, or
     *     refuses
     */
    Walk some(DeviceId device, UnaryOperator<List<InSyncMirror>> rolledBack) {
        int listed = 0;
        int reported = 0;
        long after = 0;
        do {
            Answer answer = client.ask(new Query.ListInSyncMirrors(device, after));
            if (!(answer instanceof Answer.InSyncMirrors page)) {
                throw failure(device, answer);
            }
            listed += page.mirrors().size();
            List<InSyncMirror> found = rolledBack.apply(page.mirrors());
            if (!found.isEmpty()) {
                Answer recorded = client.submit(new Command.ReportRollback(self, device, found));
                if (!(recorded instanceof Answer.Done)) {
                    throw failure(device, recorded);
                }
                reported += found.size();
            }
            after = page.next();
        } while (after != 0);
        return new Walk(listed, reported);
    }

    /**
     * Treats a refusal as temporary: after each election, a leader of release 0.3.0 refuses until
     * its peers have answered.
     */
    private static StorageException failure(DeviceId device, Answer answer) {
        Object reason = answer instanceof Answer.Rejected no ? no.message() : answer;
        return new StorageException(
                ErrorCode.UNAVAILABLE,
                "device %s cannot be checked for a rollback, or its rollback cannot be recorded yet: %s"
                        .formatted(device, reason));
    }
}
