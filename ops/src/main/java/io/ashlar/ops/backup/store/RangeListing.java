package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * Lists ranges of an export with NBD block status requests, one reply at a time. It connects at the
 * first request. Used by one thread.
 */
final class RangeListing implements AutoCloseable {

    /** One request covers at most the largest extent, which bounds the work of an older server. */
    private static final long REQUEST_BYTES = 16L << 30;

    private static final String ALLOCATION = "base:allocation";
    private static final String SINCE = "x-ashlar:since:";

    /** The flag of an unallocated range, in {@link #ALLOCATION}. */
    private static final int HOLE = 1;

    /** The flag of a changed range, in {@link #SINCE}. */
    private static final int CHANGED = 1;

    /** The flag of a range that reads as zeros, in both contexts. */
    private static final int ZERO = 2;

    private final BulkExport export;
    private final String context;
    private final IntPredicate listed;
    private Optional<BulkClient> client = Optional.empty();

    private RangeListing(BulkExport export, String context, IntPredicate listed) {
        this.export = export;
        this.context = context;
        this.listed = listed;
    }

    /** Lists the ranges that are not known to be zeros. */
    static RangeListing data(BulkExport export) {
        return new RangeListing(export, ALLOCATION, flags -> (flags & ZERO) == 0);
    }

    /** Lists the ranges that are known to be zeros. */
    static RangeListing zeros(BulkExport export) {
        return new RangeListing(export, ALLOCATION, flags -> (flags & ZERO) != 0);
    }

    /** Lists the ranges that are not holes. */
    static RangeListing allocated(BulkExport export) {
        return new RangeListing(export, ALLOCATION, flags -> (flags & HOLE) == 0);
    }

    /** Lists the ranges that have changed since a mark, which must fit in a context's name. */
    static RangeListing changes(BulkExport export, SnapshotMark since) {
        return new RangeListing(export, SINCE + since, flags -> (flags & CHANGED) != 0);
    }

    /** The size of the export. */
    long bytes() {
        return client().bytes();
    }

    private BulkClient client() {
        if (client.isEmpty()) {
            client = Optional.of(BulkClient.attach(export, List.of(context)));
        }
        return client.get();
    }

    /**
     * Reports the ranges of one reply in order, and returns the offset at which that reply ends.
     */
    long next(long from, long end, Consumer<SnapshotSource.Changed> use) {
        long at = from;
        for (BulkClient.Run run : client().status(from, requestLength(from, end)).getFirst()) {
            if (listed.test(run.flags())) {
                use.accept(new SnapshotSource.Changed(at, run.length(), (run.flags() & ZERO) == 0));
            }
            at += run.length();
        }
        if (at <= from) {
            throw new StorageException(
                    ErrorCode.IO,
                    "the block status of '%s' at offset %s is empty"
                            .formatted(export.name(), from));
        }
        return at;
    }

    /** Repeats {@link #next} up to the end, or until {@code enough} holds after a reply. */
    long list(long from, long end, BooleanSupplier enough, Consumer<SnapshotSource.Changed> use) {
        long at = from;
        while (at < end && (at == from || !enough.getAsBoolean())) {
            at = next(at, end, use);
        }
        return at;
    }

    /**
     * Like {@link #next}, but reports the whole request as data if the export cannot tell its
     * status.
     */
    long nextOrAll(long from, long end, Consumer<SnapshotSource.Changed> use) {
        try {
            return next(from, end, use);
        } catch (StorageException e) {
            if (e.code() != ErrorCode.IO) {
                throw e;
            }
            long length = requestLength(from, end);
            use.accept(new SnapshotSource.Changed(from, length, true));
            return from + length;
        }
    }

    private static long requestLength(long from, long end) {
        return Math.min(end - from, REQUEST_BYTES - from % REQUEST_BYTES);
    }

    @Override
    public void close() {
        client.ifPresent(BulkClient::close);
    }
}
