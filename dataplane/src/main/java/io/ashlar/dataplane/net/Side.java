package io.ashlar.dataplane.net;

import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.wire.BodyReader;
import io.ashlar.dataplane.net.wire.FrameHeader;
import io.ashlar.dataplane.net.wire.FrameType;
import io.ashlar.dataplane.net.wire.FrameWriter;
import io.ashlar.dataplane.net.wire.WireCodec;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * Describes either the connecting or the accepting end of a link.
 *
 * @param encoder writes the messages that this end sends
 * @param decoder reads the messages that it receives
 * @param messages tests whether a frame's type is that of such a message
 * @param greeting the type of the other end's hello frame
 * @param beat the type of the other end's heartbeat frame
 */
public record Side<S, R>(
        BiConsumer<S, FrameWriter> encoder,
        BiFunction<FrameHeader, BodyReader, R> decoder,
        Predicate<FrameType> messages,
        FrameType greeting,
        FrameType beat) {

    /** The side that sends requests and receives replies. */
    public static final Side<ToPeer, FromPeer> CONNECTING =
            new Side<>(
                    WireCodec::put,
                    WireCodec::takeReply,
                    FrameType::isReply,
                    FrameType.WELCOME,
                    FrameType.PONG);

    /** The side that receives requests and sends replies. */
    public static final Side<FromPeer, ToPeer> ACCEPTING =
            new Side<>(
                    WireCodec::put,
                    WireCodec::takeRequest,
                    FrameType::isRequest,
                    FrameType.HELLO,
                    FrameType.PING);

    public R decode(FrameHeader header, BodyReader body) {
        return WireCodec.decode(header, body, decoder);
    }
}
