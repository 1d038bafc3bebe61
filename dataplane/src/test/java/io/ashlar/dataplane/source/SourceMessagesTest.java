package io.ashlar.dataplane.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.block.Checksum;
import io.ashlar.common.block.Payload;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the bytes of the messages between a coordinator and a runner. */
class SourceMessagesTest {
    private static final HexFormat HEX = HexFormat.of();

    private static void assertBytes(String hex, SourceReply reply) {
        assertEquals(hex, HEX.formatHex(reply.encode(7).array()));
        assertEquals(reply, SourceReply.decode(ByteBuffer.wrap(HEX.parseHex(hex))));
    }

    @Test
    void messagesKeepTheirBytes() {
        SourceRequest request = new SourceRequest(SourceRequest.Kind.COPY, 5, 256);
        String hex = "0000000000000007" + "00000002" + "00000100" + "0000000000000005";
        assertEquals(hex, HEX.formatHex(request.encode(7)));
        assertEquals(request, SourceRequest.decode(HEX.parseHex(hex)));

        String id = "0000000000000007";
        assertBytes(
                id
                        + "00000001"
                        + "0000100c"
                        + "0000000000000005"
                        + HEX.toHexDigits(Checksum.ZERO_BLOCK)
                        + "00".repeat(4096),
                new SourceReply.Data(5, Payload.zeros(1)));
        assertBytes(
                id + "00000002" + "00000008" + "fffffffe" + "00000003",
                new SourceReply.Status(
                        new BlockRuns.Builder()
                                .add(PageImage.HOLE, 2)
                                .add(PageImage.DATA, 3)
                                .build()));
        assertBytes(
                id + "00000003" + "00000005" + HEX.toHexDigits(ErrorCode.CORRUPT.number()) + "78",
                new SourceReply.Failed(ErrorCode.CORRUPT, "x"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "0000000900000000",
                "0000000100000000",
                "0000000100000009000000000000000500",
                "0000000200000000",
                "000000020000000480000000",
                "00000002000000087fffffff7fffffff",
                "0000000300000000"
            })
    void aMalformedReplyIsRefused(String hex) {
        assertThrows(
                StorageException.class,
                () -> SourceReply.decode(ByteBuffer.wrap(HEX.parseHex("0000000000000007" + hex))));
    }

    @Test
    void aRequestForTooManyBlocksIsRefused() {
        assertThrows(
                StorageException.class,
                () ->
                        SourceRequest.decode(
                                new SourceRequest(SourceRequest.Kind.READ, 0, 257).encode(1)));
    }
}
