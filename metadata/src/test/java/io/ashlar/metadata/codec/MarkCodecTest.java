package io.ashlar.metadata.codec;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.api.Query;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MarkCodecTest {

    private static final MarkCodec.Trailer TRAILER =
            new MarkCodec.Trailer(
                    List.of(new LogMark(new ClusterId(new UUID(1, 2)), 3, 4, 5)), Optional.of("x"));

    private static final String GOLDEN =
            "c23e220a1d0a12090100000000000000110200000000000000100318042505000000120178";

    @Test
    void hasItsGoldenBytes() {
        assertEquals(GOLDEN, HexFormat.of().formatHex(MarkCodec.toBytes(TRAILER)));
    }

    @Test
    void theAddresseeHasItsGoldenBytes() {
        byte[] golden = HexFormat.of().parseHex("ca3e026d31");

        assertArrayEquals(golden, MarkCodec.addressedTo("m1"));
        assertEquals(Optional.of("m1"), MarkCodec.addressee(ByteBuffer.wrap(golden)));
        assertEquals(Optional.empty(), MarkCodec.fromBytes(ByteBuffer.wrap(golden)));
    }

    @Test
    void theSendersLevelHasItsGoldenBytes() {
        assertEquals("d83e11", HexFormat.of().formatHex(MarkCodec.ofSender(false)));
        assertEquals("d03e01d83e11", HexFormat.of().formatHex(MarkCodec.ofSender(true)));
    }

    @Test
    void leavesTheMessageBeforeItAsItIs() {
        List<Ask> asks = List.of(new Ask.Of(new Query.ListServers()));
        byte[] plain = BatchCodec.ofAsks(asks);
        byte[] both = HexFormat.of().parseHex(HexFormat.of().formatHex(plain) + GOLDEN);

        assertEquals(asks, BatchCodec.asks(ByteBuffer.wrap(both)));
        assertEquals(Optional.of(TRAILER), MarkCodec.fromBytes(ByteBuffer.wrap(both)));
        assertEquals(Optional.empty(), MarkCodec.fromBytes(ByteBuffer.wrap(plain)));
    }
}
