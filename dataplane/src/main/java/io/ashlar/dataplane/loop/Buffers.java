package io.ashlar.dataplane.loop;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;

/**
 * Configures the buffer pool and the read sizes for socket I/O. Netty's default allocator is not
 * used, because with a heap as small as a storage server's it pools no buffer above 16 KiB. Each
 * larger buffer would be allocated, zeroed and freed again.
 */
public final class Buffers {

    private static final int PAGE_BYTES = 8 << 10;

    /**
     * Selects chunks of 4 MiB. One chunk holds the buffers of a busy event loop, and further chunks
     * are freed when they are empty.
     */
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

    /**
     * The largest read from a connection to another server. It is four times Netty's default, which
     * saves 10% of CPU time.
     */
    private static final int LINK_READ_BYTES = 256 << 10;

    /**
     * The largest read from a client. Each of thousands of blocked clients may hold one such
     * buffer.
     */
    private static final int CLIENT_READ_BYTES = 64 << 10;

    /**
     * The smallest read buffer. It holds a block and its header, even if the previous messages were
     * short.
     */
    private static final int MIN_READ_BYTES = 8 << 10;

    /** The most bytes read from one channel before the loop serves the others. */
    private static final int TURN_BYTES = 512 << 10;

    private Buffers() {}

    /** Configures a link between servers. Call before its first read. */
    public static void useForLink(Channel channel) {
        use(channel, LINK_READ_BYTES);
    }

    /** Configures a client connection. Call before its first read. */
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
