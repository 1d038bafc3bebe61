package io.ashlar.ops.nvmeclient;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.StorageException;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class PduReaderTest {

    private static final String DATA = "00".repeat(32);

    /** The CRC32C of 32 zero bytes, from RFC 3720, section B.4. */
    private static final String DATA_DIGEST = "aa36918a";

    private static final byte[] STREAM =
            HexFormat.of()
                    .parseHex(
                            withDigest("0707181c40000000" + "0100000000000000" + "2000000000000000")
                                    + DATA
                                    + DATA_DIGEST
                                    + withDigest(
                                            "050118001c000000"
                                                    + "0000000000000000"
                                                    + "0000010001000000"));

    private static String withDigest(String header) {
        CRC32C crc = new CRC32C();
        crc.update(HexFormat.of().parseHex(header));
        return header + HexFormat.of().toHexDigits(Integer.reverseBytes((int) crc.getValue()));
    }

    private static final class Recorder implements PduReader.Listener {
        final byte[] data = new byte[32];
        final List<Integer> types = new ArrayList<>();

        @Override
        public ByteBuffer destination(ByteBuffer header, int length) {
            return ByteBuffer.wrap(data, 0, length);
        }

        @Override
        public void received(ByteBuffer header) {
            types.add(Fields.u8(header, 0));
        }
    }

    @Test
    void readsTheSamePdusAtEverySplitPoint() {
        for (int split = 0; split <= STREAM.length; split++) {
            Recorder recorder = new Recorder();
            Arrays.fill(recorder.data, (byte) 1);
            PduReader reader = new PduReader(true, recorder);
            reader.read(Unpooled.wrappedBuffer(STREAM, 0, split));
            reader.read(Unpooled.wrappedBuffer(STREAM, split, STREAM.length - split));
            assertEquals(List.of(Pdu.C2H_DATA, Pdu.CAPSULE_RESPONSE), recorder.types);
            assertArrayEquals(new byte[32], recorder.data);
        }
    }

    @Test
    void noticesEveryChangedByte() {
        for (int at = 0; at < STREAM.length; at++) {
            byte[] damaged = STREAM.clone();
            damaged[at] ^= (byte) 0x20;
            PduReader reader = new PduReader(true, new Recorder());
            assertThrows(
                    StorageException.class,
                    () -> reader.read(Unpooled.wrappedBuffer(damaged)),
                    "byte " + at);
        }
    }
}
