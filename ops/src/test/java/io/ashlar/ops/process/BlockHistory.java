package io.ashlar.ops.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Records concurrent reads and writes of blocks, and checks with {@code faulting/history.py} that
 * they are linearizable. Thread-safe.
 */
final class BlockHistory {

    static final int BLOCK_BYTES = 4096;

    private static final String OPERATION =
            """
            {"do": "%s", "block": %d, "stamp": %d, "began": %d, "ended": %d, "outcome": "ok"}\
            """;

    private static final String CHECK =
            """
            import sys
            sys.path.insert(0, "faulting")
            import history
            print("\\n".join(history.violations(history.load(sys.argv[1]))), end="")
            """;

    /** The stamp of a block whose parts differ. No write has it. */
    private static final long TORN = -1;

    private final Queue<String> operations = new ConcurrentLinkedQueue<>();
    private final AtomicLong stamps = new AtomicLong();

    /** Passes new content for a block to a blocking write. */
    void write(int block, Consumer<byte[]> write) {
        long stamp = stamps.incrementAndGet();
        ByteBuffer data = ByteBuffer.allocate(BLOCK_BYTES);
        while (data.hasRemaining()) {
            data.putLong(stamp);
        }
        long began = System.nanoTime();
        write.accept(data.array());
        operations.add(OPERATION.formatted("write", block, stamp, began, System.nanoTime()));
    }

    /** Runs a blocking read of a block. */
    void read(int block, Supplier<byte[]> read) {
        long began = System.nanoTime();
        ByteBuffer data = ByteBuffer.wrap(read.get());
        long ended = System.nanoTime();
        long stamp = data.getLong();
        while (data.hasRemaining()) {
            stamp = data.getLong() == stamp ? stamp : TORN;
        }
        operations.add(OPERATION.formatted("read", block, stamp, began, ended));
    }

    int size() {
        return operations.size();
    }

    /** Returns one line for each block whose history is not linearizable. */
    String violations(Path scratch) throws IOException {
        Path file = Files.write(scratch.resolve("history.jsonl"), operations);
        return Program.run(
                Duration.ofMinutes(1), Writer.PYTHON, "-B", "-c", CHECK, file.toString());
    }
}
