package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.store.file.BatchReader;
import io.ashlar.dataplane.store.file.ByteSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;

/** Reads all ranges as one batch from a source, so that the source's faults apply to them. */
record PlainBatchReader(ByteSource source) implements BatchReader {

    @Override
    public void read(List<Range> ranges, Listener listener) {
        long start = System.nanoTime();
        for (int i = 0; i < ranges.size(); i++) {
            byte[] bytes = new byte[ranges.get(i).length()];
            if (fill(bytes, ranges.get(i).at())) {
                listener.received(i, MemorySegment.ofArray(bytes));
            }
        }
        listener.batchEnded(ranges.size(), start);
    }

    private boolean fill(byte[] bytes, long at) {
        try {
            return source.legible().read(ByteBuffer.wrap(bytes), at) == bytes.length;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
