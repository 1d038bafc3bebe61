package io.ashlar.ops.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Records concurrent reads and writes of blocks, and checks with {@code faulting/history.py} that
 * they are linearizable. Thread-safe.
 */
final class BlockHistory {

    static final int BLOCK_BYTES = 4096;

    private static final String CHECK =
            """
            import sys
            sys.path.insert(0, "faulting")
            import history
            print("\\n".join(history.violations(history.load(sys.argv[1]))), end="")
            """;

    /** The stamp of a block whose parts differ. No write has it. */
    private static final long TORN = -1;

    private record Operation(String kind, int block, long stamp, long began, long ended) {
        String json() {
            return """
            {"do": "%s", "block": %d, "stamp": %d, "began": %d, "ended": %d, "outcome": "ok"}\
            """
                    .formatted(kind, block, stamp, began, ended);
        }

        boolean overlaps(long from, long to) {
            return began <= to && from <= ended;
        }
    }

    private final Queue<Operation> operations = new ConcurrentLinkedQueue<>();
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
        operations.add(new Operation("write", block, stamp, began, System.nanoTime()));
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
        operations.add(new Operation("read", block, stamp, began, ended));
    }

    int size() {
        return operations.size();
    }

    /**
     * Returns one line for each block whose history breaks guarantee P3. A write that was in flight
     * while the coordinator changed may have been resent, and so may have taken effect more than
     * once before its acknowledgement. Only the reads of it that began afterwards count; every
     * other write must take effect exactly once.
     *
     * @param changeBegan the {@code System.nanoTime()} before the coordinator changed
     * @param changeEnded the time after that
     */
    String violations(Path scratch, long changeBegan, long changeEnded) throws IOException {
        List<Operation> resent =
                operations.stream()
                        .filter(each ->
                                each.kind.equals("write")
                                        && each.overlaps(changeBegan, changeEnded))
                        .toList();
        Map<Long, Operation> byStamp =
                resent.stream().collect(Collectors.toMap(Operation::stamp, each -> each));
        List<String> lines = new ArrayList<>();
        for (Operation each : operations) {
            Operation write = byStamp.get(each.stamp);
            boolean early =
                    each.kind.equals("read")
                            && write != null
                            && write.block == each.block
                            && each.overlaps(write.began, write.ended);
            if (!early) {
                lines.add(each.json());
            }
        }
        Path file = Files.write(scratch.resolve("history.jsonl"), lines);
        return Program.run(
                Duration.ofMinutes(1), Writer.PYTHON, "-B", "-c", CHECK, file.toString());
    }
}
