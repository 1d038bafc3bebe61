package io.ashlar.dataplane.store.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.LoopDisk;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoredMirror;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills a real process with direct writes in flight, and checks that the kernel completes them. */
@Timeout(120)
@Tag("long")
final class KilledWhileQueuedTest {
    private static final String ANSWERED = "answered ";
    private static final int BLOCKS = 64;
    private static final int PLACES = 64;

    /** Generated in advance, so that the writer is faster than the disk. */
    private static final List<Payload> PAYLOADS =
            IntStream.range(0, 7).mapToObj(seed -> Samples.payload(seed, BLOCKS)).toList();

    @Test
    void allThatWasAnsweredIsThere(@TempDir Path directory) throws Exception {
        killAndCheck(directory, 100, 700, 1500);
    }

    @ParameterizedTest
    @ValueSource(strings = {"xfs", "btrfs"})
    void onOtherFileSystemsToo(String type, @TempDir Path directory) throws Exception {
        Path device = directory.resolve("disk");
        try (LoopDisk _ = new LoopDisk(directory.resolve("image"), type, 2L << 30, device)) {
            killAndCheck(device, 100, 700);
        }
    }

    private static void killAndCheck(Path directory, int... writesOfEachLife) throws Exception {
        Samples.format(directory, "256MiB");
        try (LogStore store = LogStore.open(directory, Samples.CLUSTER, LogOptions.DEFAULT)) {
            new BlockingClient(store).create(Samples.M1, 1, PLACES * BLOCKS);
        }
        for (int writes : writesOfEachLife) {
            long answered = killAfter(writes, directory);
            try (LogStore store = LogStore.open(directory, Samples.CLUSTER, LogOptions.DEFAULT)) {
                StoredMirror found = store.recovered().getFirst();
                long last = found.last().seq();
                assertTrue(last >= answered, last + " of " + answered);
                assertFalse(found.standing().suspect());
                for (long seq = last - PLACES + 1; seq <= last; seq++) {
                    assertEquals(
                            payload(seq), new BlockingClient(store).read(Samples.M1, place(seq)));
                }
            }
        }
    }

    /** Returns the last seq that was acknowledged to the writer. */
    private static long killAfter(int writes, Path directory)
            throws IOException, InterruptedException {
        Process writer =
                new ProcessBuilder(
                                ProcessHandle.current().info().command().orElseThrow(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Writer.class.getName(),
                                directory.toString())
                        .redirectErrorStream(true)
                        .start();
        long answered = 0;
        int left = writes;
        try (BufferedReader lines = writer.inputReader(UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(ANSWERED)) {
                    answered = Long.parseLong(line.substring(ANSWERED.length()));
                    if (--left == 0) {
                        writer.toHandle().destroyForcibly(); // leaves its output open
                    }
                }
            }
        } finally {
            writer.destroyForcibly().waitFor();
        }
        assertTrue(left <= 0, "the writer ended by itself");
        return answered;
    }

    private static BlockRange place(long seq) {
        return Samples.range(seq % PLACES * BLOCKS, BLOCKS);
    }

    private static Payload payload(long seq) {
        return PAYLOADS.get((int) (seq % PAYLOADS.size()));
    }

    /** Writes until it is killed or its output is closed. */
    static final class Writer {
        private Writer() {}

        public static void main(String[] args) {
            try (LogStore store =
                    LogStore.open(Path.of(args[0]), Samples.CLUSTER, LogOptions.DEFAULT)) {
                store.expectReads(Samples.M1, false);
                long seq = store.recovered().getFirst().last().seq();
                while (!System.out.checkError()) {
                    seq++;
                    Change change = new Change.Data(place(seq), payload(seq));
                    new BlockingClient(store).change(Samples.M1, seq, change);
                    System.out.println(ANSWERED + seq);
                }
            }
        }
    }
}
