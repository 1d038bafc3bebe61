package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.DirectoryFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a device with spare space reuses segments, whose pages are still cached. */
class RecyclingTest {

    private static final int SEGMENT = 4 << 20;
    private static final int RUN = 16;
    private static final int DEPTH = 8;

    /** As on a server, early checkpoints leave maps in every segment. */
    private static final LogOptions OPTIONS =
            new LogOptions(1 << 20, SEGMENT / 2, 8L * SEGMENT, 0, 256, 1, true);

    @ParameterizedTest
    @ValueSource(ints = {27, 33})
    void aLogThatIsOverwrittenInOrderStaysShort(int mebibytes, @TempDir Path directory)
            throws IOException {
        int blocks = mebibytes * Blocks.PER_PAGE;
        Random random = new Random(1);
        DeviceFiles files = DirectoryFiles.hold(directory);
        Samples.format(files, 64L * SEGMENT, SEGMENT);
        BenchDevice device =
                new BenchDevice(files, Samples.environment("boot", random::nextLong), OPTIONS);
        done(device, new StoreRequest.Create(Samples.label(1, blocks)));
        Payload payload = Samples.payload(1, RUN);
        for (int seq = 0; seq < 5 * blocks / RUN; seq++) {
            Change change = new Change.Data(Samples.range(seq * RUN % blocks, RUN), payload);
            StoreRequest write = Samples.write(1, seq + 1L, change, seq);
            if (random.nextInt(DEPTH) == 0) {
                done(device, write);
            } else {
                device.ask(Samples.M1, write);
            }
        }
        long spare = (device.device().log.size() - ((long) mebibytes << 20)) / SEGMENT;
        device.close();
        assertTrue(spare <= 3, spare + " segments more than the blocks take");
    }

    private static void done(BenchDevice device, StoreRequest request) {
        device.done(Samples.M1, request);
        device.sync();
    }
}
