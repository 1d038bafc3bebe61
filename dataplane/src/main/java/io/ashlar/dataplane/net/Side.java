package io.ashlar.dataplane.net;

import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.wire.BodyReader;
import io.ashlar.dataplane.net.wire.FrameHeader;
import io.ashlar.dataplane.net.wire.FrameType;
import io.ashlar.dataplane.net.wire.FrameWriter;
import io.ashlar.dataplane.net.wire.WireCodec;

/**
 * Describes either the connecting or the accepting end of a link. It defines which messages that
 * end sends and receives, and which hello and heartbeat frames it expects.
 */
public sealed interface Side<S, R> {

    Side<ToPeer, FromPeer> CONNECTING = new Connecting();
    Side<FromPeer, ToPeer> ACCEPTING = new Accepting();

    void encode(S message, FrameWriter out);

    R decode(FrameHeader header, BodyReader body);

    /** Returns whether a frame of this type may be received once the link is up. */
    boolean accepts(FrameType type);

    /** Returns the type of the other side's hello frame. */
    FrameType greeting();

    /** Returns the type of the other side's heartbeat frame. */
    FrameType beat();

    /** The side that sends requests and receives replies. */
    record Connecting() implements Side<ToPeer, FromPeer> {

        @Override
        public void encode(ToPeer message, FrameWriter out) {
            WireCodec.put(message, out);
        }

        @Override
        public FromPeer decode(FrameHeader header, BodyReader body) {
            return WireCodec.decode(header, body, WireCodec::takeReply);
        }

        @Override
        public boolean accepts(FrameType type) {
            return type.isReply();
        }

        @Override
        public FrameType greeting() {
            return FrameType.WELCOME;
        }

        @Override
        public FrameType beat() {
            return FrameType.PONG;
        }
    }

    /** The side that receives requests and sends replies. */
    record Accepting() implements Side<FromPeer, ToPeer> {

        @Override
        public void encode(FromPeer message, FrameWriter out) {
            WireCodec.put(message, out);
        }

        @Override
        public ToPeer decode(FrameHeader header, BodyReader body) {
            return WireCodec.decode(header, body, WireCodec::takeRequest);
        }

        @Override
        public boolean accepts(FrameType type) {
            return type.isRequest();
        }

        @Override
        public FrameType greeting() {
            return FrameType.HELLO;
        }

        @Override
        public FrameType beat() {
            return FrameType.PING;
        }
    }
}
