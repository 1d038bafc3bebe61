package io.ashlar.ops.attach;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests requests to the kernel's driver against the attribute numbers of linux/nbd-netlink.h. */
class DeviceRequestsTest {

    private static final int SIZE_BYTES = 2;
    private static final int SOCKETS = 7;
    private static final int BACKEND_IDENTIFIER = 10;

    private static final NbdDevice DEVICE = new NbdDevice(3);
    private static final DeviceSettings TERMS =
            new DeviceSettings(
                    "ashlar:db", 4096, 1, Duration.ofSeconds(5), Duration.ofSeconds(300));

    private static Attributes sent(Attributes request) {
        return Attributes.parse(ByteBuffer.wrap(request.bytes()).order(ByteOrder.nativeOrder()));
    }

    @Test
    void attachesWithSizeAndConnectionsTogether() {
        Attributes sent = sent(DeviceRequests.attach(DEVICE, TERMS, List.of(8, 9)));

        assertEquals(Optional.of(4096), sent.number(SIZE_BYTES));
        assertEquals(2, sent.nested(SOCKETS).each().size());
    }

    @Test
    void offersAConnectionWithoutASizeForWhichTheDriverWouldWait() {
        Attributes sent = sent(DeviceRequests.offer(DEVICE, TERMS, 8));

        assertEquals(Optional.empty(), sent.number(SIZE_BYTES));
        assertEquals(1, sent.nested(SOCKETS).each().size());
        assertEquals(Optional.of("ashlar:db"), sent.text(BACKEND_IDENTIFIER));
    }

    @Test
    void resizesWithoutAConnection() {
        Attributes sent = sent(DeviceRequests.resize(DEVICE, TERMS));

        assertEquals(Optional.of(4096), sent.number(SIZE_BYTES));
        assertEquals(List.of(), sent.nested(SOCKETS).each());
        assertEquals(Optional.of("ashlar:db"), sent.text(BACKEND_IDENTIFIER));
    }

    @Test
    void probesWithAnEmptyReconfiguration() {
        Attributes sent = sent(DeviceRequests.probe(DEVICE, "ashlar:db"));

        assertEquals(Optional.empty(), sent.number(SIZE_BYTES));
        assertEquals(List.of(), sent.nested(SOCKETS).each());
        assertEquals(Optional.of("ashlar:db"), sent.text(BACKEND_IDENTIFIER));
    }
}
