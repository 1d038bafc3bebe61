package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.store.StoreAnswer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients write faster than the disk syncs, on a device with almost no free segments. Space is
 * freed late, and the remainder must stay available to the cleaner and to checkpoints.
 */
@Tag("long")
class SlowSyncsTest {

    private static final int BLOCKS = 1 << 16;
    private static final int BATCHES = 1500;
    private static final int MOST_ASKED = 64;
    private static final Payload BYTES = Samples.payload(1, 192);

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void everyRequestIsAnsweredAndTheDeviceNeverFails(long seed) throws IOException {
        new Story(seed).run();
    }

    /** Writes one mirror. After a refused change, it continues from the mirror's last position. */
    private static final class Writer {

        private final ForgetfulDisk disk;
        private final BenchDevice device;
        private final MirrorId mirror;
        private final List<List<StoreAnswer>> asked = new ArrayList<>();
        private long seq;
        private boolean refused;
        private boolean wasRefused;

        Writer(ForgetfulDisk disk, BenchDevice device, MirrorId mirror) {
            this.disk = disk;
            this.device = device;
            this.mirror = mirror;
            device.create(mirror, mirror.value(), BLOCKS);
        }

        void write(Change change) {
            if (!refused && asked.size() < MOST_ASKED) {
                seq++;
                asked.add(device.ask(mirror, Samples.write(1, seq, change, seq - 1)));
            }
        }

        void takeAnswers() {
            asked.removeIf(answers -> {
                answers.forEach(this::take);
                return !answers.isEmpty();
            });
            if (refused && asked.isEmpty()) {
                refused = false;
                seq = Objects.requireNonNull(device.device().mirrors.get(mirror)).last.seq();
            }
        }

        /** Runs the device until every request is answered. */
        void settle() {
            wasRefused = false;
            for (int i = 0; i < 10_000 && !asked.isEmpty(); i++) {
                device.sync();
                takeAnswers();
                disk.forget();
            }
            assertEquals(0, asked.size(), "requests without an answer");
        }

        private void take(StoreAnswer answer) {
            if (answer instanceof StoreAnswer.Failed(ErrorCode code, String message)) {
                assertEquals(refused ? ErrorCode.INVALID : ErrorCode.NO_SPACE, code, message);
                refused = true;
                wasRefused = true;
            }
        }
    }

    private static final class Story {

        private final Random random;
        private final ForgetfulDisk disk = new ForgetfulDisk();
        private final BenchDevice device;
        private final List<Writer> writers;

        Story(long seed) throws IOException {
            random = new Random(seed);
            Samples.format(disk, 32L << 20, 1 << 20);
            device = BenchDevice.firstBoot(disk, BenchDevice.LARGE);
            writers =
                    List.of(
                            new Writer(disk, device, Samples.M1),
                            new Writer(disk, device, Samples.M2));
        }

        void run() throws IOException {
            int batch = 0;
            while (batch < BATCHES) {
                int pattern = random.nextInt(4);
                int until = batch + random.nextInt(300);
                int syncEvery = 1 + random.nextInt(100);
                for (; batch < until; batch++) {
                    ask(pattern);
                    if (batch % syncEvery == 0) {
                        device.sync();
                    }
                    writers.forEach(Writer::takeAnswers);
                    disk.forget();
                }
            }
            writers.forEach(Writer::settle);
            writers.forEach(Story::startAfresh);
            device.close();
        }

        private void ask(int pattern) {
            for (int i = random.nextInt(32); i >= 0; i--) {
                writers.get(random.nextInt(2)).write(change(pattern));
            }
            device.flush();
        }

        private static void startAfresh(Writer writer) {
            for (int first = 0; first < BLOCKS; first += 1024) {
                writer.write(new Change.Zero(Samples.range(first, 1024), true));
            }
            writer.settle();
            writer.write(data(0, 192));
            writer.settle();
            assertFalse(writer.wasRefused, "trims and what they make room for");
        }

        /** Returns a long write, a short clustered one, a short one on its own page, or a trim. */
        private Change change(int pattern) {
            return switch (pattern) {
                case 0 -> data(random.nextInt(12) * 256L, 64 + random.nextInt(128));
                case 1 -> data(random.nextInt(3000), 1);
                case 2 -> data(random.nextInt(BLOCKS), 1);
                default ->
                        new Change.Zero(Samples.range(random.nextInt(BLOCKS - 1024), 1024), true);
            };
        }

        private static Change data(long first, int count) {
            return new Change.Data(Samples.range(first, count), BYTES.slice(0, count));
        }
    }
}
