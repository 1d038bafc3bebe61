package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.journal.Change;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.shard.ShardReadLoop;
import io.ashlar.dataplane.store.ReadLoop;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.AsyncReader;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads a real device with the kernel's AIO on a real event loop. */
@Timeout(120)
final class EventLoopReadsTest {

    private static final int BLOCKS = 4096;

    /** Spreads the blocks over twice as many map pages as fit into memory. */
    private static final int STRIDE = 32;

    private final EventLoop loop = Transport.EPOLL.loops(1).next();
    private final Executor readLoop = ShardReadLoop.of(loop);
    private final AtomicInteger directReads = new AtomicInteger();
    private final AtomicIntegerArray versions = new AtomicIntegerArray(BLOCKS);
    private final Random random = new Random(1);
    private final List<CompletableFuture<?>> checks = new ArrayList<>();
    private @Nullable LogStore opened;
    private long seq;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        assumeTrue(
                Set.of("ext4", "xfs", "btrfs").contains(Files.getFileStore(directory).type()),
                "the directory for temporary files does not support AIO");
        Samples.format(directory, "48MiB");
        opened =
                Samples.open(
                        directory,
                        new EmptyPageCache(this::counting),
                        LogOptions.DEFAULT.withMapBytes(1 << 20));
        client().create(M1, 1, (long) BLOCKS * STRIDE);
        IntStream.range(0, BLOCKS).forEach(this::write);
        client().settle(M1, new StoreRequest.Sync());
    }

    @AfterEach
    void close() throws InterruptedException {
        Optional.ofNullable(opened).ifPresent(LogStore::close);
        loop.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
    }

    private BlockingClient client() {
        return new BlockingClient(Objects.requireNonNull(opened));
    }

    private AsyncReader counting(DeviceFile file) {
        AsyncReader real = file.asyncReader().orElseThrow();
        return (on, at, length, ended) ->
                real.read(
                        on,
                        at,
                        length,
                        bytes -> {
                            directReads.addAndGet(bytes == null ? 0 : 1);
                            ended.accept(bytes);
                        });
    }

    private static Payload content(int block, int version) {
        return Samples.payload((long) version * BLOCKS + block, 1);
    }

    private static BlockRange range(int block) {
        return Samples.range((long) block * STRIDE, 1);
    }

    private void write(int block) {
        seq++;
        client().change(
                        M1,
                        seq,
                        new Change.Data(range(block), content(block, versions.get(block) + 1)));
        versions.incrementAndGet(block);
    }

    /** Submits random reads in one iteration of the loop, and then runs {@code last} there. */
    private void read(int count, Runnable last) {
        loop.submit(
                        () -> {
                            random.ints(count, 0, BLOCKS).forEach(this::submit);
                            client().store().unplug();
                            last.run();
                        })
                .syncUninterruptibly();
    }

    private void submit(int block) {
        int oldest = versions.get(block);
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();
        checks.add(answer.thenAccept(got -> check(block, oldest, got)));
        client().store()
                .submitPlugged(M1, new StoreRequest.Read(range(block)), readLoop, answer::complete);
    }

    private void check(int block, int oldest, StoreAnswer answer) {
        Payload read = assertInstanceOf(StoreAnswer.Blocks.class, answer).payload();
        assertTrue(
                IntStream.rangeClosed(oldest, versions.get(block) + 1)
                        .anyMatch(version -> content(block, version).equals(read)),
                "block " + block);
    }

    @Test
    void readsAreCurrentWhileBlocksAreOverwrittenAndMoved() {
        for (int round = 0; round < 300; round++) {
            read(40, () -> {});
            random.ints(30, 0, BLOCKS).forEach(this::write);
        }
        checks.forEach(CompletableFuture::join);
        assertTrue(directReads.get() > 100, directReads + " direct reads");
    }

    @Test
    void closingAnswersMoreReadsThanTheQueueHolds() {
        read(1000, () -> {});
        client().store().close();
        checks.forEach(CompletableFuture::join);
    }

    @Test
    void theDeviceClosesAfterTheLoopHasEndedWithReadsInFlight() {
        Runnable shutDown =
                () -> {
                    var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
                };
        // The shutdown waits for the loop's thread behind the submission.
        read(50, () -> loop.execute(() -> ((ReadLoop) readLoop).lendSoon(shutDown, shutDown)));
        loop.terminationFuture().syncUninterruptibly();
        client().store().close();
        assertEquals(ErrorCode.IO, client().failed(M1, new StoreRequest.Read(range(0))).code());
    }
}
