package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Answer;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerVersionCodecTest {

    private static final Reply LEVEL = new Reply.Answered(new Answer.Abilities(9, 0));

    @Test
    void theReplyHasFixedBytesAndIsReadWithAndWithoutItsVersion() {
        byte[] reply = PeerVersionCodec.toBytes(new Answer.Abilities(9, 0), "0.2.0");

        assertEquals("0a0b620908091205302e322e30", HexFormat.of().formatHex(reply));
        assertEquals("0.2.0", PeerVersionCodec.fromBytes(ByteBuffer.wrap(reply)));
        assertEquals(LEVEL, ReplyCodec.fromBytes(ByteBuffer.wrap(reply)));
    }

    @Test
    void theRepliesOfEarlierReleasesHaveNoVersion() {
        for (Reply earlier : List.of(LEVEL, new Reply.Elsewhere())) {
            assertEquals(
                    "", PeerVersionCodec.fromBytes(ByteBuffer.wrap(ReplyCodec.toBytes(earlier))));
        }
    }
}
