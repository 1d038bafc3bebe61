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
 * Reads the first block of a random used segment with direct I/O, and syncs the small file of
 * marks, only to measure the latencies. A slow device gets neither reads nor flushes from clients,
 * and could otherwise not show whether it has recovered.
 */
final class LatencyProbe implements IoTask {

    private final Device device;
    private final ByteSource disk;
    private final long at;
    private final Runnable ended;

    LatencyProbe(Device device, Runnable ended) {
        this.device = device;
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
        long start = System.nanoTime();
        device.mark.sync();
        device.syncLatency.probeEnded(start);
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
