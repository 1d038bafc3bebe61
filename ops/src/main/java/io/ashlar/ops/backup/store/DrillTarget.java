package io.ashlar.ops.backup.store;

import io.ashlar.ops.attach.BulkExport;

/** The temporary volume to which a drill restores. It reads as zeros at first. Thread-safe. */
public interface DrillTarget extends RestoreTarget, AutoCloseable {

    /** Receives data that was read, on any thread. */
    interface Visitor {
        void read(long offset, byte[] data);
    }

    /** Reads, in whole blocks, everything that is not known to be zeros. */
    void readAll(Visitor visitor);

    @Override
    void close();

    /** Attaches a volume. */
    static DrillTarget attach(BulkExport export) {
        return new NbdDrillTarget(export);
    }
}
