package io.ashlar.ops.api.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.DateFormatter;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;

/** Writes one response to a channel, from the thread that handles the request. */
final class ChannelResponder implements Responder {

    private final Channel channel;
    private final Duration writeTime;
    private final boolean keepAlive;
    private final Runnable onComplete;
    private boolean streaming;
    private boolean complete;

    /**
     * Prepares the response.
     *
     * @param onComplete runs on the event loop, after a complete response is written and before the
     *     next request can be read
     */
    ChannelResponder(Channel channel, Duration writeTime, boolean keepAlive, Runnable onComplete) {
        this.channel = channel;
        this.writeTime = writeTime;
        this.keepAlive = keepAlive;
        this.onComplete = onComplete;
    }

    static FullHttpResponse encode(Response response, boolean keepAlive) {
        FullHttpResponse encoded =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1,
                        HttpResponseStatus.valueOf(response.status()),
                        Unpooled.wrappedBuffer(response.body()));
        setDefaults(encoded.headers());
        response.headers().forEach(encoded.headers()::set);
        if (response.status() != 304) {
            HttpUtil.setContentLength(encoded, response.body().remaining());
        }
        HttpUtil.setKeepAlive(encoded, keepAlive);
        return encoded;
    }

    private static void setDefaults(HttpHeaders headers) {
        headers.set("Cache-Control", "no-store").set("X-Content-Type-Options", "nosniff");
        headers.set("Date", DateFormatter.format(Date.from(Instant.now())));
    }

    @Override
    public void send(Response response) {
        complete = !streaming && deliver(encode(response, keepAlive), onComplete);
    }

    @Override
    public void startStream(String mediaType) {
        HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        setDefaults(head.headers().set("Content-Type", mediaType));
        head.headers().set("X-Accel-Buffering", "no"); // or nginx waits for a full buffer
        HttpUtil.setKeepAlive(head, false); // closing the connection ends the body
        streaming = true;
        deliver(head, () -> {});
    }

    @Override
    public boolean write(String text) {
        // A client that has left looks the same as one that has only closed its sending side.
        return deliver(new DefaultHttpContent(Unpooled.copiedBuffer(text, UTF_8)), () -> {})
                && !((DuplexChannel) channel).isInputShutdown();
    }

    private boolean deliver(Object message, Runnable afterwards) {
        ChannelPromise written = channel.newPromise().addListener(_ -> afterwards.run());
        var _ = channel.writeAndFlush(message, written);
        return written.awaitUninterruptibly(writeTime.toMillis()) && written.isSuccess();
    }

    /** Closes the connection, unless it can carry another request. */
    void finish() {
        if (!complete || !keepAlive) {
            var _ = channel.close();
        }
    }
}
