package io.ashlar.ops.backup.store;

import io.ashlar.ops.attach.BulkClient;
import io.ashlar.ops.attach.BulkExport;
import java.util.List;

/** The temporary volume of a drill, attached over NBD. Thread-safe. */
final class NbdDrillTarget implements DrillTarget {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int IN_FLIGHT = 16;

    private final BulkExport export;
    private final BulkClient client;

    NbdDrillTarget(BulkExport export) {
        this.export = export;
        this.client = BulkClient.attach(export, List.of());
    }

    @Override
    public void write(long offset, byte[] data, int from, int count) {
        client.write(offset, data, from, count);
    }

    @Override
    public void flush() {
        client.flush();
    }

    @Override
    public void readAll(Visitor visitor) {
        try (Ahead<Long> reading = new Ahead<>(IN_FLIGHT, _ -> {})) {
            SnapshotSource.data(
                    export,
                    0,
                    client.bytes(),
                    run -> {
                        for (long at = run.offset(); at < run.end(); at += PIECE_BYTES) {
                            long from = at;
                            reading.add(() -> {
                                visitor.read(
                                        from,
                                        client.read(
                                                from,
                                                (int) Math.min(PIECE_BYTES, run.end() - from)));
                                return from;
                            });
                        }
                    });
            reading.finish();
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
