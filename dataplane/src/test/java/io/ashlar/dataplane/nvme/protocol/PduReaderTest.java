package io.ashlar.dataplane.nvme.protocol;

import static io.ashlar.dataplane.nvme.HostPdus.READ;
import static io.ashlar.dataplane.nvme.HostPdus.WRITE;
import static io.ashlar.dataplane.nvme.HostPdus.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.dataplane.nvme.HostPdus;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PduReaderTest {

    private final HostPdus host = new HostPdus(false);
    private final PduReader reader = new PduReader();
    private final byte[] requested = new byte[1024];

    private Pdu read(byte[] bytes) {
        return reader.next(Unpooled.wrappedBuffer(bytes)).orElseThrow();
    }

    /** Returns the status and the information of the termination request for a PDU. */
    private List<Integer> violation(byte[] pdu) {
        byte[] request = assertInstanceOf(Violation.class, read(pdu)).terminationRequest();
        ByteBuffer fields = ByteBuffer.wrap(request).order(ByteOrder.LITTLE_ENDIAN);
        assertEquals(Optional.empty(), reader.next(Unpooled.wrappedBuffer(host.initialize())));
        return List.of((int) fields.getShort(8), fields.getInt(10));
    }

    @Test
    void theFirstPduMustInitialize() {
        assertEquals(List.of(2, 0), violation(host.capsule(io(READ, 1, 0, 1))));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 5, 1, 0", // a controller's PDU
        "2, 24, 1, 2", // header length
        "1, 1, 1, 1", // a header digest that was not negotiated
        "1, 2, 1, 1", // a data digest that was not negotiated
        "3, 8, 1, 3", // data inside the header
        "5, 0, 1, 4", // no room for the data
        "7, 127, 5, 0" // 2 GiB of data
    })
    void namesTheFaultyFieldOfACapsule(int at, int value, int status, int information) {
        read(host.initialize());
        byte[] pdu = host.capsule(io(WRITE, 1, 0, 1), new byte[440]);
        pdu[at] = (byte) value;
        assertEquals(List.of(status, information), violation(pdu));
    }

    @ParameterizedTest
    @CsvSource({
        "7, 2, 0, 512, false, 1, 10", // unknown tag
        "8, 1, 0, 512, false, 1, 8", // another command
        "7, 1, 512, 512, true, 4, 0", // out of order
        "7, 1, 0, 1536, true, 4, 0", // too long
        "7, 1, 0, 512, true, 1, 1" // ends too early
    })
    void acceptsOnlyTheDataThatWasRequested(
            int id, int tag, int offset, int length, boolean last, int status, int information) {
        read(host.initialize());
        assertEquals(1, reader.expect(7, requested));
        assertEquals(
                List.of(status, information),
                violation(host.data(id, tag, offset, new byte[length], last)));
    }

    @Test
    void dataIsAlignedAsTheHostAsks() {
        byte[] request = new HostPdus(true).initialize();
        request[10] = 15;
        Framing framing = assertInstanceOf(Pdu.Initialize.class, read(request)).framing();

        byte[] header =
                new PduWriter(framing)
                        .completion(1, Completion.ofData(requested), 1, 0, false)
                        .getFirst();

        assertEquals(64, header.length);
        assertEquals(64, header[3]);
    }
}
