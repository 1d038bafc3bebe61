package io.ashlar.ops.load;

import io.ashlar.common.config.HostPort;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The NBD counterpart of the NVMe initiator in benchmarks. So that the comparison is fair, it uses
 * the same transport and buffer size, copies data as often, and flushes its output at the same
 * points. It uses simple replies.
 */
final class NbdBlockClient extends SimpleChannelInboundHandler<ByteBuf>
        implements BlockClient, AutoCloseable {

    private static final long OPTION_MAGIC = 0x49484156454f5054L;
    private static final int REQUEST_MAGIC = 0x25609513;
    private static final int REPLY_MAGIC = 0x67446698;
    private static final int FIXED_NEWSTYLE_WITHOUT_ZEROES = 3;
    private static final int OPTION_GO = 7;
    private static final int REPLY_ACK = 1;
    private static final int READ = 0;
    private static final int WRITE = 1;
    private static final int FLUSH = 3;
    private static final byte[] NO_DATA = new byte[0];

    private record Request(ByteBuffer into, CompletableFuture<Boolean> reply) {}

    private final Channel channel;
    private final Map<Long, Request> inFlight = new HashMap<>();
    private final ByteBuffer header = ByteBuffer.allocate(16);
    private long nextCookie;
    private boolean reading;

    private NbdBlockClient(Channel channel) {
        this.channel = channel;
    }

    static NbdBlockClient connect(EventLoop loop, HostPort server, String export)
            throws IOException {
        SocketChannel socket = SocketChannel.open(server.resolve());
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        negotiate(socket, export.getBytes(StandardCharsets.UTF_8));
        Channel channel = new NioSocketChannel(socket);
        channel.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(256 << 10));
        NbdBlockClient client = new NbdBlockClient(channel);
        channel.pipeline().addLast(client);
        loop.register(channel).syncUninterruptibly();
        return client;
    }

    private static void negotiate(SocketChannel socket, byte[] export) throws IOException {
        socket.socket().setSoTimeout(60_000);
        DataInputStream in = new DataInputStream(socket.socket().getInputStream());
        in.readFully(new byte[18]);
        socket.write(
                ByteBuffer.allocate(26 + export.length)
                        .putInt(FIXED_NEWSTYLE_WITHOUT_ZEROES)
                        .putLong(OPTION_MAGIC)
                        .putInt(OPTION_GO)
                        .putInt(6 + export.length)
                        .putInt(export.length)
                        .put(export)
                        .putShort((short) 0)
                        .flip());
        int type;
        do {
            in.readFully(new byte[12]);
            type = in.readInt();
            byte[] data = in.readNBytes(in.readInt());
            if (type < 0) {
                throw new IOException(new String(data, StandardCharsets.UTF_8));
            }
        } while (type != REPLY_ACK);
    }

    @Override
    public Executor loop() {
        return channel.eventLoop();
    }

    @Override
    public CompletableFuture<?> read(long offset, byte[] into) {
        return send(READ, offset, NO_DATA, into);
    }

    @Override
    public CompletableFuture<?> write(long offset, byte[] data) {
        return send(WRITE, offset, data, NO_DATA);
    }

    @Override
    public CompletableFuture<?> flush() {
        return send(FLUSH, 0, NO_DATA, NO_DATA);
    }

    private CompletableFuture<?> send(int type, long offset, byte[] data, byte[] into) {
        Request request = new Request(ByteBuffer.wrap(into), new CompletableFuture<>());
        inFlight.put(++nextCookie, request);
        ByteBuf out = channel.alloc().ioBuffer(28 + data.length);
        out.writeInt(REQUEST_MAGIC)
                .writeInt(type)
                .writeLong(nextCookie)
                .writeLong(offset)
                .writeInt(data.length + into.length)
                .writeBytes(data);
        ChannelFuture _ = channel.write(out, channel.voidPromise());
        if (!reading) {
            channel.flush();
        }
        return request.reply();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf input) throws IOException {
        reading = true;
        while (fill(header, input)) {
            long cookie = header.getLong(8);
            Request request = inFlight.get(cookie);
            if (request == null || header.getInt(0) != REPLY_MAGIC || header.getInt(4) != 0) {
                throw new IOException("a request failed with error " + header.getInt(4));
            }
            if (!fill(request.into(), input)) {
                return;
            }
            header.clear();
            inFlight.remove(cookie);
            request.reply().complete(true);
        }
    }

    /** Copies as much as possible, and returns whether the destination is full. */
    private static boolean fill(ByteBuffer destination, ByteBuf input) {
        int count = Math.min(destination.remaining(), input.readableBytes());
        input.readBytes(destination.slice(destination.position(), count));
        return !destination.position(destination.position() + count).hasRemaining();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        reading = false;
        channel.flush();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        exceptionCaught(context, new IOException("the connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        List.copyOf(inFlight.values()).forEach(each -> each.reply().completeExceptionally(cause));
        ChannelFuture _ = channel.close();
    }

    @Override
    public void close() {
        channel.close().awaitUninterruptibly();
    }
}
