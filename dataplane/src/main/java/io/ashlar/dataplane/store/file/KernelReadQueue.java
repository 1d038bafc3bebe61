package io.ashlar.dataplane.store.file;

import java.io.IOException;
import java.util.List;

/**
 * Submits direct reads with Linux native AIO, from a file that stays open until {@link #destroy}.
 */
record KernelReadQueue(NativeFile file, AioContext context) implements ReadQueue {

    @Override
    public int submit(List<Read> reads) {
        for (int i = 0; i < reads.size(); i++) {
            Read read = reads.get(i);
            context.prepare(i, i, AioContext.PREAD, file.descriptor(), read.target(), read.at());
        }
        return context.submit(reads.size(), i -> i);
    }

    @Override
    public int collect(int count, long[] results) throws IOException {
        return context.collect(count, (index, result) -> results[(int) index] = result);
    }

    @Override
    public boolean destroy() {
        return context.destroy();
    }
}
