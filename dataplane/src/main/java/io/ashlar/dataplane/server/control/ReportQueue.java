package io.ashlar.dataplane.server.control;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongFunction;

/**
 * Numbers incremental reports, and sends them to the leader in order. Report 0 replaces all earlier
 * ones. After a failure, the same reports are sent again, because the leader may have the first.
 * One thread calls it.
 */
final class ReportQueue {

    private final MetadataClient client;
    private final Deque<Query> unsent = new ArrayDeque<>();
    private long number;

    ReportQueue(MetadataClient client) {
        this.client = client;
    }

    /** Whether the next report is number 0. */
    boolean atStart() {
        return number == 0;
    }

    /** Queues the report that the function builds from its number. */
    void add(LongFunction<Query> report) {
        unsent.add(report.apply(number++));
    }

    /**
     * Sends the reports that {@code queueChanges} adds, once the earlier ones are confirmed. If the
     * leader lacks one of those, it starts again with report 0.
     */
    void report(Runnable queueChanges) {
        if (unsent.isEmpty()) {
            queueChanges.run();
        }
        if (!send()) {
            queueChanges.run();
            boolean _ = send();
        }
    }

    /** Returns the number of reports that the leader has not confirmed. */
    int size() {
        return unsent.size();
    }

    /**
     * Sends the queued reports. Returns false if the leader lacks an earlier one; the queue is then
     * empty, and the next report is 0.
     *
     * @throws StorageException if a report fails; it stays in the queue
     */
    private boolean send() {
        for (; !unsent.isEmpty(); unsent.remove()) {
            if (client.ask(unsent.element())
                    instanceof Answer.Rejected(ErrorCode code, String message)) {
                if (code != ErrorCode.CONFLICT) {
                    throw new StorageException(code, message);
                }
                unsent.clear();
                number = 0;
                return false;
            }
        }
        return true;
    }
}
