package io.ashlar.metadata.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import org.junit.jupiter.api.Test;

class DecodedRowsTest {

    private final DecodedRows<Integer, String> rows = new DecodedRows<>();

    private String read(String stored) {
        return rows.decode(1, stored.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
    }

    @Test
    void anUnchangedRowIsDecodedOnce() {
        String first = read("row");

        assertSame(first, read("row"));
    }

    @Test
    void eachReaderGetsTheVersionThatItHasRead() {
        assertEquals("old", read("old"));
        assertEquals("new", read("new"));
        assertEquals("old", read("old"));
    }

    @Test
    void removedAndLargeRowsAreNotKept() {
        String removed = read("row");
        rows.evict(1);
        assertNotSame(removed, read("row"));

        String large = read("x".repeat(DecodedRows.MAX_ROW_BYTES + 1));
        assertNotSame(large, read(large));
    }
}
