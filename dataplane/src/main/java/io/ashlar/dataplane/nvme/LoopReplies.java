package io.ashlar.dataplane.nvme;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Passes replies from other threads to an event loop. */
final class LoopReplies {

    private LoopReplies() {}

    static <T> Reply<T> on(EventLoop loop, Consumer<T> done, BiConsumer<ErrorCode, String> failed) {
        return Reply.of(
                result -> loop.execute(() -> done.accept(result)),
                (code, message) -> loop.execute(() -> failed.accept(code, message)));
    }
}
