package io.ashlar.common.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PeriodTest {

    @Test
    void isReadAndWritten() {
        Map.of("90s", 90L, "15m", 900L, "1h", 3600L, "48 h", 172_800L, "1w", 604_800L)
                .forEach((text, seconds) -> assertEquals(seconds, Period.parse(text).seconds()));
        for (String text : List.of("90s", "15min", "1h", "36h", "2d", "1w")) {
            assertEquals(text, Period.parse(text).toString());
        }
        assertEquals("1d", Period.parse("24h").toString());
    }

    @Test
    void rejectsAnInvalidPeriod() {
        for (String text : List.of("", "1", "h", "0h", "-1h", "1y", "1.5h", "9999999999s")) {
            IllegalArgumentException e =
                    assertThrows(IllegalArgumentException.class, () -> Period.parse(text), text);
            assertTrue(String.valueOf(e.getMessage()).contains("period"), e.getMessage());
        }
    }
}
