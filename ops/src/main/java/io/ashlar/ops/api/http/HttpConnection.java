package io.ashlar.ops.api.http;

import io.ashlar.common.error.ErrorCode;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * The state of one client connection, on the event loop. It handles one request at a time. If a
 * client pipelines requests, it answers the first and closes the connection.
 */
final class HttpConnection extends SimpleChannelInboundHandler<HttpObject> {

    /** How long input is discarded after a refusal. An early close could destroy the response. */
    private static final Duration LINGER = Duration.ofSeconds(1);

    private enum State {
        IDLE,
        READING,
        HANDLING,
        CLOSING
    }

    private final Channel channel;
    private final HttpLimits limits;
    private final ConnectionTable table;
    private final Executor threads;
    private final BiConsumer<Request, Responder> handler;
    private State state = State.IDLE;

    /** The running handlers. They keep a closed connection's place, because they hold memory. */
    private int handlers;

    private Optional<RequestReader> reader = Optional.empty();
    private Optional<Future<?>> timer = Optional.empty();

    HttpConnection(
            Channel channel,
            HttpLimits limits,
            ConnectionTable table,
            Executor threads,
            BiConsumer<Request, Responder> handler) {
        this.channel = channel;
        this.limits = limits;
        this.table = table;
        this.threads = threads;
        this.handler = handler;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        bytesArrived();
        table.add(this).ifPresent(HttpConnection::evict);
    }

    /** Starts the time limit of a request, if none is in progress. */
    void bytesArrived() {
        if (state == State.IDLE) {
            state = State.READING;
            after(limits.requestTime(), this::timeOut);
        }
    }

    private void timeOut() {
        refuse(
                new HttpRefusal(
                        408,
                        ErrorCode.INVALID,
                        "the request did not arrive completely within %d s"
                                .formatted(limits.requestTime().toSeconds())));
    }

    private void evict() {
        refuse(
                HttpRefusal.tooMany(
                        "the limit of %d connections is reached".formatted(limits.connections())));
        close();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (state == State.HANDLING) {
            state = State.CLOSING;
            channel.config().setAutoRead(false);
        }
        if (state == State.CLOSING) {
            return;
        }
        try {
            read(part);
        } catch (HttpRefusal refusal) {
            refuse(refusal);
        }
    }

    private void read(HttpObject part) {
        if (part instanceof HttpRequest head) {
            reader = Optional.of(new RequestReader(head, limits));
            if (HttpUtil.is100ContinueExpected(head)) {
                var _ =
                        channel.writeAndFlush(
                                new DefaultFullHttpResponse(
                                        HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
            }
        }
        if (part instanceof HttpContent content) {
            reader.orElseThrow().append(content);
        }
        if (part instanceof LastHttpContent) {
            handle(reader.orElseThrow());
        }
    }

    private void handle(RequestReader complete) {
        Request request =
                complete.request(
                        channel.remoteAddress() instanceof InetSocketAddress remote
                                ? remote.getAddress().getHostAddress()
                                : "");
        reader = Optional.empty();
        state = State.HANDLING;
        cancelTimer();
        table.busy(this);
        handlers++;
        ChannelResponder responder =
                new ChannelResponder(
                        channel, limits.writeTime(), complete.keepsAlive(), this::answered);
        threads.execute(() -> {
            try {
                handler.accept(request, responder);
            } finally {
                responder.finish();
                handlerEnded();
            }
        });
    }

    /** Runs on the handler's thread. */
    private void handlerEnded() {
        if (!channel.eventLoop().isShuttingDown()) {
            channel.eventLoop()
                    .execute(() -> {
                        handlers--;
                        leaveIfUnused();
                    });
        }
    }

    private void leaveIfUnused() {
        if (handlers == 0 && !channel.isActive()) {
            table.remove(this);
        }
    }

    private void answered() {
        if (state == State.HANDLING) {
            state = State.IDLE;
            table.idle(this);
            after(limits.idleTime(), this::close);
        } else {
            close();
        }
    }

    private void refuse(HttpRefusal refusal) {
        if (state != State.CLOSING) {
            state = State.CLOSING;
            reader = Optional.empty();
            var _ = channel.writeAndFlush(ChannelResponder.encode(refusal.response(), false));
            after(LINGER, this::close);
        }
    }

    private void after(Duration delay, Runnable action) {
        cancelTimer();
        timer =
                Optional.of(
                        channel.eventLoop()
                                .schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    private void cancelTimer() {
        timer.ifPresent(pending -> pending.cancel(false));
    }

    private void close() {
        var _ = channel.close();
    }

    /** A client that half-closes TCP after a complete request still gets the response. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            if (state == State.HANDLING) {
                state = State.CLOSING;
            } else if (state != State.CLOSING || handlers == 0) {
                close();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        state = State.CLOSING;
        cancelTimer();
        leaveIfUnused();
    }

    /** Logs nothing: the message of a TLS error quotes the bytes, which may contain a token. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close();
    }
}
