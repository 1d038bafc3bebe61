package io.ashlar.dataplane.shard;

import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.StoreRequest;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Bytes that wait for this server's devices. Each server that writes here has a bound of its own,
 * but a disk that hangs keeps what all of them have sent. Thread-safe.
 */
final class DeviceBacklog {

    private final AtomicLong waiting = new AtomicLong();
    private final long maxBytes;

    /** With a bound; a single request goes beyond it. */
    DeviceBacklog(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Takes a request's bytes, or refuses them. */
    boolean take(long bytes) {
        long before = waiting.getAndAdd(bytes);
        if (bytes == 0 || before == 0 || before + bytes <= maxBytes) {
            return true;
        }
        waiting.addAndGet(-bytes);
        return false;
    }

    /** They were answered. */
    void give(long bytes) {
        waiting.addAndGet(-bytes);
    }

    /** How many bytes a request brings. */
    static long bytes(StoreRequest request) {
        if (!(request instanceof StoreRequest.Append(JournalRecord record))) {
            return 0;
        }
        return switch (record) {
            case JournalRecord.Write write ->
                    write.change() instanceof Change.Data(_, Payload payload)
                            ? payload.bytes().length
                            : 0;
            case JournalRecord.CopyPage copy -> copy.image().data().bytes().length;
            case JournalRecord.Repair repair -> repair.payload().bytes().length;
            case JournalRecord.ResyncStart _ -> 0;
        };
    }
}
