package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BenchCommandTest {

    @Test
    void parsesLatenciesInALocaleWithDecimalCommas() throws IOException {
        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.GERMANY);
        try {
            assertEquals(
                    Map.of(50.0, 1.5, 99.9, 20.0),
                    BenchCommand.microseconds(
                            Json.MAPPER.readTree("{\"50.000000\": 1500, \"99.900000\": 20000}")));
        } finally {
            Locale.setDefault(before);
        }
    }
}
