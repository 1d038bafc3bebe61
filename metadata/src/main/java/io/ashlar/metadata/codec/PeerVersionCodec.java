package io.ashlar.metadata.codec;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.proto.Requests;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes the software version in a peer's reply to {@link Ask.Abilities}. {@link
 * ReplyCodec} reads the same reply without the version.
 */
public final class PeerVersionCodec {

    private PeerVersionCodec() {}

    /** Encodes the reply of a peer with these levels and this software version. */
    public static byte[] toBytes(Answer.Abilities levels, String version) {
        Requests.Reply.Builder p = Requests.Reply.newBuilder();
        p.getAnswerBuilder()
                .getAbilitiesBuilder()
                .setEvents(levels.events())
                .setClusterLevel(levels.clusterLevel())
                .setVersion(version);
        return p.build().toByteArray();
    }

    /** Decodes the version, which is empty if the peer sent none. */
    public static String fromBytes(ByteBuffer reply) {
        return Parsing.parse(
                "reply",
                Requests.Reply.parser(),
                reply,
                p -> p.getAnswer().getAbilities().getVersion());
    }
}
