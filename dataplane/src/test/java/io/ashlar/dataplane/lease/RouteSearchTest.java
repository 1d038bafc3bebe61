package io.ashlar.dataplane.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteSearchTest {

    @ParameterizedTest
    @CsvSource({"0, 8", "1, 8", "256, 10", "1024, 18", "4096, 18"})
    void aLargeVolumeGetsMoreTimeButLessThanItsClientWaits(int extents, int seconds) {
        assertEquals(seconds, RouteSearch.timeout(extents).toSeconds());
    }
}
