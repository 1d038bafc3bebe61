package io.ashlar.dataplane.front;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;

/** Moves a connection to the event loop of its volume, so that its requests need no hand-off. */
public final class LoopChange {

    private LoopChange() {}

    /**
     * Moves a channel. Call it on the channel's loop. The channel may have stopped reading
     * afterwards. Exactly one callback runs, on the new loop: {@code arrived}, or {@code failed} if
     * the channel had to be closed.
     */
    public static void move(Channel channel, EventLoop loop, Runnable arrived, Runnable failed) {
        if (loop.inEventLoop()) {
            arrived.run();
            return;
        }
        channel.config().setAutoRead(false);
        channel.deregister().addListener(_ -> register(channel, loop, arrived, failed));
    }

    private static void register(
            Channel channel, EventLoop loop, Runnable arrived, Runnable failed) {
        loop.register(channel)
                .addListener(moved -> {
                    if (moved.isSuccess()) {
                        arrived.run();
                    } else {
                        loop.execute(failed);
                        var _ = channel.close();
                    }
                });
    }
}
