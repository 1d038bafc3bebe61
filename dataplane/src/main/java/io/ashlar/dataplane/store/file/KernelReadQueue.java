package io.ashlar.dataplane.store.file;

import io.ashlar.common.file.NativeFunction;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;

/** Submits direct reads with Linux native AIO. */
final class KernelReadQueue implements ReadQueue {

    private final Arena arena = Arena.ofAuto();
    private final MemorySegment requests = arena.allocate(DEPTH * Aio.REQUEST_BYTES, Long.BYTES);
    private final MemorySegment pointers = arena.allocate(JAVA_LONG, DEPTH);
    private final MemorySegment events = arena.allocate(DEPTH * Aio.EVENT_BYTES, Long.BYTES);
    private final long context;

    /**
     * Creates a queue for a file that stays open until {@link #destroy}.
     *
     * @throws IOException if the kernel refuses another AIO context
     */
    KernelReadQueue(NativeFile file) throws IOException {
        for (long i = 0; i < DEPTH; i++) {
            long request = i * Aio.REQUEST_BYTES;
            requests.set(JAVA_LONG, request + Aio.TAG, i);
            requests.set(JAVA_SHORT, request + Aio.OPCODE, Aio.PREAD);
            requests.set(JAVA_INT, request + Aio.DESCRIPTOR, file.descriptor());
            pointers.setAtIndex(JAVA_LONG, i, requests.address() + request);
        }
        MemorySegment made = arena.allocate(JAVA_LONG);
        if (Aio.SETUP.with(DEPTH, made.address(), 0, 0, 0) != 0) {
            int error = NativeFunction.errno();
            throw new IOException(
                    "io_setup failed with errno " + error + "; check the limit fs.aio-max-nr");
        }
        this.context = made.get(JAVA_LONG, 0);
    }

    @Override
    public int submit(List<Read> reads) {
        long request = 0;
        for (Read read : reads) {
            requests.set(JAVA_LONG, request + Aio.ADDRESS, read.target().address());
            requests.set(JAVA_LONG, request + Aio.LENGTH, read.target().byteSize());
            requests.set(JAVA_LONG, request + Aio.OFFSET, read.at());
            request += Aio.REQUEST_BYTES;
        }
        return (int) Math.max(0, Aio.SUBMIT.with(context, reads.size(), pointers.address(), 0, 0));
    }

    @Override
    public int collect(int count, long[] results) throws IOException {
        long ended = Aio.GET_EVENTS.with(context, count, DEPTH, events.address(), 0);
        int error = ended < 0 ? NativeFunction.errno() : 0;
        if (ended < 0 && error != Aio.INTERRUPTED) {
            throw new IOException("io_getevents failed with errno " + error);
        }
        for (long event = 0; event < ended * Aio.EVENT_BYTES; event += Aio.EVENT_BYTES) {
            results[(int) events.get(JAVA_LONG, event + Aio.TAG)] =
                    events.get(JAVA_LONG, event + Aio.RESULT);
        }
        return (int) Math.max(0, ended);
    }

    @Override
    public boolean destroy() {
        return Aio.DESTROY.with(context, 0, 0, 0, 0) == 0;
    }
}
