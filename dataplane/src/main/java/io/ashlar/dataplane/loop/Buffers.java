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

    /** Chunks of 4 MiB: one holds a busy loop's buffers. Any further one is freed when empty. */
    private static final int CHUNK_ORDER = 9;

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

    /** Of one read from a link: four times Netty's default, for a tenth less CPU. */
    private static final int LINK_READ_BYTES = 256 << 10;

    /** Each of thousands of clients may hold one while it waits for room. */
    private static final int CLIENT_READ_BYTES = 64 << 10;

    /** A block and its header come in one read, however short the messages before it were. */
    private static final int MIN_READ_BYTES = 8 << 10;

    /** Then the loop's other channels have their turn. */
    private static final int TURN_BYTES = 512 << 10;

    private Buffers() {}

    /** Has a link between servers use them; before its first read. */
    public static void useForLink(Channel channel) {
        use(channel, LINK_READ_BYTES);
    }

    /** The same for a client's connection. */
    public static void useForClient(Channel channel) {
        use(channel, CLIENT_READ_BYTES);
    }

    private static void use(Channel channel, int readBytes) {
        channel.config()
                .setAllocator(POOL)
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, readBytes)
                                .maxMessagesPerRead(TURN_BYTES / readBytes));
    }
}
