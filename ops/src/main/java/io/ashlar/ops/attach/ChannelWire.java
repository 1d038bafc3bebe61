package io.ashlar.ops.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.util.stream.Stream;

/** A connection over TCP or a Unix socket. It has no timeouts: closing it ends a blocked call. */
final class ChannelWire implements Transport {

    private final SocketChannel channel;
    private final SocketAddress address;

    /** Creates a socket that is not connected yet. */
    ChannelWire(SocketAddress address) {
        this.address = address;
        try {
            this.channel =
                    address instanceof UnixDomainSocketAddress
                            ? SocketChannel.open(StandardProtocolFamily.UNIX)
                            : SocketChannel.open()
                                    .setOption(StandardSocketOptions.TCP_NODELAY, true);
        } catch (IOException e) {
            throw SocketWire.broken(e);
        }
    }

    void connect() {
        try {
            channel.connect(address);
        } catch (IOException e) {
            throw SocketWire.broken(e);
        } catch (UnresolvedAddressException e) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "the host name is unknown", e);
        }
    }

    @Override
    public void sendAll(ByteBuffer... buffers) {
        try {
            while (Stream.of(buffers).anyMatch(ByteBuffer::hasRemaining)) {
                channel.write(buffers);
            }
        } catch (IOException e) {
            throw SocketWire.broken(e);
        }
    }

    @Override
    public void receiveSome(ByteBuffer into) {
        try {
            if (channel.read(into) < 0) {
                throw new EOFException();
            }
        } catch (IOException e) {
            throw SocketWire.broken(e);
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw SocketWire.broken(e);
        }
    }
}
