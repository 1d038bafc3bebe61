package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a JVM holds after a full garbage collection.
 *
 * @param files its open files and connections
 * @param instances the number of live objects of each class
 * @param bytes their total size for each class
 */
record Footprint(long files, int threads, Map<String, Long> instances, Map<String, Long> bytes) {

    private static final Pattern CLASS = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");

    /** Keeps the last 1,000 lines, which a daemon that logs little takes long to reach. */
    private static final String LOG_HISTORY = "io.ashlar.ops.daemon.RepeatedLines";

    /** More than the bounded histories, such as that of the log, can add. */
    private static final int MAX_COLLECTION_OBJECTS = 2000;

    static Footprint of(long pid) {
        Matcher line =
                CLASS.matcher(
                        Program.run(
                                Duration.ofMinutes(1),
                                System.getProperty("java.home") + "/bin/jcmd",
                                String.valueOf(pid),
                                "GC.class_histogram"));
        Map<String, Long> instances = new TreeMap<>();
        Map<String, Long> bytes = new TreeMap<>();
        while (line.find()) {
            if (!line.group(3).contains("jdk.internal.vm.Filler")) { // the collector's unused space
                instances.merge(line.group(3), Long.parseLong(line.group(1)), Long::sum);
                bytes.merge(line.group(3), Long.parseLong(line.group(2)), Long::sum);
            }
        }
        assertFalse(instances.isEmpty(), "jcmd printed no classes");
        return new Footprint(
                entries(pid, "fd").stream().filter(Footprint::isCounted).count(),
                (int) entries(pid, "task").stream().filter(Footprint::isCountedThread).count(),
                instances,
                bytes);
    }

    private static List<File> entries(long pid, String directory) {
        return List.of(Objects.requireNonNull(new File("/proc/" + pid, directory).listFiles()));
    }

    /** G1 starts its threads on demand, up to a number that depends on the cores. */
    private static boolean isCountedThread(File task) {
        try {
            String name = Files.readString(task.toPath().resolve("comm"));
            return !name.startsWith("G1 ") && !name.startsWith("GC Thread");
        } catch (IOException _) {
            return false; // ended meanwhile
        }
    }

    /** The number of RocksDB's table files rises and falls with each compaction. */
    private static boolean isCounted(File descriptor) {
        try {
            return !Files.readSymbolicLink(descriptor.toPath()).toString().endsWith(".sst");
        } catch (IOException _) {
            return false; // closed meanwhile
        }
    }

    private long heapBytes() {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the classes that have gained the most bytes, with those gains. */
    List<Map.Entry<String, Long>> largestGainsSince(Footprint young) {
        Map<String, Long> gains = new TreeMap<>(bytes);
        gains.replaceAll((name, now) -> now - young.bytes.getOrDefault(name, 0L));
        return gains.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(12)
                .toList();
    }

    long instancesOf(String className) {
        return instances.getOrDefault(className, 0L);
    }

    /**
     * Names the totals that have grown by over a tenth, and Ashlar's classes that have gained more
     * than {@code objects} instances. A leak in a library shows in the JDK's collections.
     */
    List<String> growthSince(Footprint young, long objects) {
        List<String> grown = new ArrayList<>();
        if (heapBytes() > 1.1 * young.heapBytes()
                || files > 1.1 * young.files
                || threads > 1.1 * young.threads) {
            grown.add("from " + young + " to " + this + ": " + largestGainsSince(young));
        }
        instances.forEach((name, count) -> {
            long gained = count - young.instancesOf(name);
            if ((name.startsWith("io.ashlar.") && !name.startsWith(LOG_HISTORY) && gained > objects)
                    || (name.startsWith("java.util.") && gained > MAX_COLLECTION_OBJECTS)) {
                grown.add("%s from %s to %s".formatted(name, young.instancesOf(name), count));
            }
        });
        return grown;
    }

    @Override
    public String toString() {
        return "%s KiB of heap, %s files, %s threads".formatted(heapBytes() >> 10, files, threads);
    }
}
