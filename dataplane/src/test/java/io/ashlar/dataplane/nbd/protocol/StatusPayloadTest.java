package io.ashlar.dataplane.nbd.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusPayloadTest {

    private static final Session SESSION =
            new Session(
                    "db@b", Dialect.EXTENDED, List.of("base:allocation", "x"), Access.READ_ONLY);

    private static Optional<StatusPayload> parse(int... ids) {
        ByteBuffer payload = ByteBuffer.allocate(8 + 4 * ids.length).putLong(4096);
        for (int id : ids) {
            payload.putInt(id);
        }
        return StatusPayload.parse(payload.array(), SESSION);
    }

    @Test
    void namesContextsOfTheSession() {
        assertEquals(Optional.of(new StatusPayload(4096, List.of(2, 1))), parse(2, 1));
        assertEquals(Optional.of(new StatusPayload(4096, List.of(2))), parse(2));
        assertEquals(Optional.empty(), parse(3));
        assertEquals(Optional.empty(), parse(0));
        assertEquals(Optional.empty(), parse(1, 1));
    }

    @Test
    void isAsLongAsItsContexts() {
        assertFalse(StatusPayload.canHave(8, 2));
        assertTrue(StatusPayload.canHave(12, 2));
        assertFalse(StatusPayload.canHave(14, 2));
        assertTrue(StatusPayload.canHave(16, 2));
        assertFalse(StatusPayload.canHave(20, 2));
    }
}
