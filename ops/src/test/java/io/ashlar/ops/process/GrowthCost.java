package io.ashlar.ops.process;

import com.sun.management.ThreadMXBean;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/**
 * What this JVM has spent during an operation.
 *
 * @param peakHeapBytes the peak of the heap outside the eden space
 * @param allocatedBytes all allocations on the heap, which reveal work that sends no request
 * @param writtenBytes the bytes written to devices, metadata and backups. Linux includes most
 *     writes to sockets
 */
record GrowthCost(
        long cpuMillis, long peakHeapBytes, long requests, long allocatedBytes, long writtenBytes) {

    static final String HEADER = "  CPU ms  heap MiB  requests  allocated MiB written KiB";

    private static final int MAX_FACTOR = 12;

    /**
     * A count that decides the test.
     *
     * @param noise the level below which background work can dominate the count
     * @param perExtent what an empty extent may add. It has 16,384 pages, and full maps of 64 MiB
     */
    private record Gate(
            String name, ToLongFunction<GrowthCost> count, long noise, long perExtent) {}

    private static final List<Gate> GATES =
            List.of(
                    new Gate("requests", GrowthCost::requests, 200, 128),
                    new Gate("allocated bytes", GrowthCost::allocatedBytes, 32 << 20, 3 << 20),
                    new Gate("written bytes", GrowthCost::writtenBytes, 4 << 20, 256 << 10));

    static GrowthCost measure(LongSupplier requests, Runnable operation) {
        if (survivingHeap(MemoryPoolMXBean::getUsage)
                > survivingHeap(MemoryPoolMXBean::getCollectionUsage) + (16 << 20)) {
            System.gc(); // or earlier operations' garbage would count
        }
        ManagementFactory.getMemoryPoolMXBeans().forEach(MemoryPoolMXBean::resetPeakUsage);
        GrowthCost before = total(requests);
        operation.run();
        GrowthCost after = total(requests);
        return new GrowthCost(
                after.cpuMillis - before.cpuMillis,
                after.peakHeapBytes,
                after.requests - before.requests,
                after.allocatedBytes - before.allocatedBytes,
                after.writtenBytes - before.writtenBytes);
    }

    private static GrowthCost total(LongSupplier requests) {
        return new GrowthCost(
                ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis(),
                survivingHeap(MemoryPoolMXBean::getPeakUsage),
                requests.getAsLong(),
                ManagementFactory.getPlatformMXBean(ThreadMXBean.class)
                        .getTotalThreadAllocatedBytes(),
                readWriteCounter());
    }

    private static long survivingHeap(Function<MemoryPoolMXBean, MemoryUsage> usage) {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool ->
                        pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
                .map(usage)
                .mapToLong(MemoryUsage::getUsed)
                .sum();
    }

    static long readWriteCounter() {
        try (Scanner counters = new Scanner(Path.of("/proc/self/io"), StandardCharsets.US_ASCII)) {
            return Long.parseLong(
                    counters.findAll("wchar: (\\d+)").findFirst().orElseThrow().group(1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Describes the counts that have grown too much since a case of a tenth of the size. */
    List<String> excessOver(GrowthCost tenth, int addedExtents) {
        List<String> found = new ArrayList<>();
        for (Gate gate : GATES) {
            long before = gate.count().applyAsLong(tenth);
            long after = gate.count().applyAsLong(this);
            long allowed =
                    addedExtents == 0
                            ? MAX_FACTOR * Math.max(before, gate.noise())
                            : before + MAX_FACTOR * gate.noise() + addedExtents * gate.perExtent();
            if (after > allowed) {
                found.add(
                        "%s grew from %,d to %,d, beyond %,d"
                                .formatted(gate.name(), before, after, allowed));
            }
        }
        return found;
    }

    String row() {
        return "%8d %9d %9d %14d %11d"
                .formatted(
                        cpuMillis,
                        peakHeapBytes >> 20,
                        requests,
                        allocatedBytes >> 20,
                        writtenBytes >> 10);
    }
}
