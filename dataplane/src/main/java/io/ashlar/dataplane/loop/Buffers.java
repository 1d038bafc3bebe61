package io.ashlar.dataplane.loop;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;

/**
 * The memory through which sockets are read and written. Netty's own choice pools nothing above 16
 * KiB in a heap as small as a server's: each larger buffer would be allocated, cleared and freed.
 */
public final class Buffers {

    private static final int PAGE_BYTES = 8 << 10;

    /** Chunks of 1 MiB: a loop that has little to do holds no more. */
    private static final int CHUNK_ORDER = 7;

    private static final int ARENAS = Math.min(16, Runtime.getRuntime().availableProcessors());
    private static final int CACHED_SMALL = 16;
    private static final int CACHED_NORMAL = 4;

    private static final ByteBufAllocator POOL =
            new PooledByteBufAllocator(
                    /* preferDirect= */ true,
                    ARENAS,
                    ARENAS,
                    PAGE_BYTES,
                    CHUNK_ORDER,
                    CACHED_SMALL,
                    CACHED_NORMAL,
                    /* useCacheForAllThreads= */ false);

    /** Of one read from a socket: four times Netty's default, for a tenth less CPU. */
    private static final int MAX_READ_BYTES = 256 << 10;

    /** A block and its header come in one read, however short the messages before it were. */
    private static final int MIN_READ_BYTES = 8 << 10;

    /** Then the loop's other channels have their turn. */
    private static final int READS_A_TURN = 2;

    private Buffers() {}

    /** Has a channel use them; before its first read. */
    public static void use(Channel channel) {
        channel.config()
                .setAllocator(POOL)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(
                                        MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES)
                                .maxMessagesPerRead(READS_A_TURN));
    }
}
