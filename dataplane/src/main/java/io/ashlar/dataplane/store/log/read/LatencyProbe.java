package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.file.ByteSource;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.task.IoTask;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reads the first block of a random used segment with direct I/O, only to measure the latency. A
 * slow device that clients' reads avoid could otherwise never show that it has recovered.
 */
final class LatencyProbe implements IoTask {

    private final ByteSource disk;
    private final long at;
    private final Runnable ended;

    LatencyProbe(Device device, Runnable ended) {
        this.disk = device.readLatency.measuring(device.log.onDisk().legible());
        this.at =
                device.segments.start(
                        ThreadLocalRandom.current()
                                .nextInt(Math.max(1, device.segments.usedUpTo())));
        this.ended = ended;
    }

    @Override
    public void run() throws IOException {
        disk.read(ByteBuffer.allocate(Blocks.SIZE), at);
    }

    @Override
    public void done() {
        ended.run();
    }

    @Override
    public void failed(StoreAnswer.Failed answer) {
        ended.run();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
