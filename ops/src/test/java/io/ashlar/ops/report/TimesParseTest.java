package io.ashlar.ops.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TimesParseTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-04T02:00:00Z",
                "2027-01-04T02-00-00Z",
                " 2027-01-04t02:00z",
                "2027-01-04T02:00:00.000Z",
                "2027-01-04T03:00+01:00",
                "2027-01-04T03:00:00+0100",
                "2027-01-03T21:00-05:00",
                "2027-01-04 02:00:00 UTC",
                "2027-01-04 04:00:00 UTC+02:00"
            })
    void readsTheFormsThatCommandsPrintAndPeopleType(String text) {
        assertEquals(Instant.parse("2027-01-04T02:00:00Z"), Times.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"2027-01-04T02:00:00", "2027-01-04", "2027-02-30T02:00Z", "yesterday", ""})
    void refusesATimeThatCouldMeanSeveral(String text) {
        assertThrows(IllegalArgumentException.class, () -> Times.parse(text));
    }
}
