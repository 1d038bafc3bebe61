package io.ashlar.dataplane.net.wire;

import io.ashlar.common.error.ErrorCode;

/** The reason why a hello was refused, sent as the last frame of a connection. */
public record Refusal(ErrorCode code, String message) {

    public void encode(FrameWriter out) {
        out.begin(FrameType.REFUSAL, 0, 0, 0, 0);
        ReplyCodec.putFailure(out, code, message);
    }

    public static Refusal decode(FrameHeader header, BodyReader body) {
        return new Refusal(ReplyCodec.takeCode(body), body.text());
    }
}
