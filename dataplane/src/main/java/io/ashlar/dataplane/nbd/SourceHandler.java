package io.ashlar.dataplane.nbd;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.front.ServerClosing;
import io.ashlar.dataplane.source.SourceConnection;
import io.ashlar.dataplane.source.SourceReply;
import io.ashlar.dataplane.source.SourceRequest;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A runner's connection after the option SERVE_SOURCE, on which this server sends the requests.
 * Runs on the volume's loop.
 */
final class SourceHandler extends LengthFieldBasedFrameDecoder implements SourceConnection {

    private static final Logger LOG = LoggerFactory.getLogger(SourceHandler.class);

    /** The runner connects again if it receives nothing for several of these intervals. */
    private static final long PING_SECONDS = 2;

    private final Channel channel;
    private final Map<Long, Consumer<SourceReply>> inFlight = new LinkedHashMap<>();
    private long lastId;
    private boolean closed;

    SourceHandler(Channel channel) {
        super(
                SourceReply.HEADER_BYTES + SourceReply.MAX_BODY_BYTES,
                SourceReply.LENGTH_AT,
                Integer.BYTES);
        this.channel = channel;
        setCumulator(COMPOSITE_CUMULATOR);
    }

    void start() {
        channel.config().setAutoRead(true);
        Future<?> pings =
                channel.eventLoop()
                        .scheduleAtFixedRate(
                                this::ping, PING_SECONDS, PING_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(_ -> pings.cancel(false));
    }

    private void ping() {
        if (channel.isWritable()) {
            write(SourceRequest.PING.encode(0));
        }
    }

    private void write(byte[] request) {
        var _ = channel.writeAndFlush(Unpooled.wrappedBuffer(request));
    }

    @Override
    public void send(SourceRequest request, Consumer<SourceReply> reply) {
        inFlight.put(++lastId, reply);
        write(request.encode(lastId));
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
        if (super.decode(context, in) instanceof ByteBuf frame) {
            long id = frame.getLong(frame.readerIndex());
            SourceReply reply;
            try {
                reply = SourceReply.decode(frame.nioBuffer());
            } finally {
                frame.release();
            }
            Optional.ofNullable(inFlight.remove(id)).ifPresent(waiting -> waiting.accept(reply));
        }
        return null;
    }

    @Override
    public boolean isOpen() {
        return !closed && channel.isActive();
    }

    @Override
    public void close() {
        closed = true;
        var _ = channel.close();
        List<Consumer<SourceReply>> unanswered = List.copyOf(inFlight.values());
        inFlight.clear();
        SourceReply failure =
                new SourceReply.Failed(ErrorCode.UNAVAILABLE, "the connection is closed");
        unanswered.forEach(reply -> reply.accept(failure));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        close();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ServerClosing || event instanceof ChannelInputShutdownEvent) {
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (!(cause instanceof IOException || cause.getCause() instanceof IOException)) {
            LOG.warn("closing the connection of a runner, {}", channel, cause);
        }
        close();
    }
}
