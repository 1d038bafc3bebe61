package io.ashlar.metadata.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.metadata.model.MissingData.Range;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MissingDataTest {
    @Test
    void rangesAreSortedAndJoined() {
        assertEquals(
                "0+20,50+5",
                MissingData.adding(
                        "10+10", List.of(new Range(50, 5), new Range(0, 12), new Range(11, 1))));
    }

    @Test
    void manyRangesFitIntoALabelThatStillCoversThem() {
        List<Range> ranges =
                LongStream.range(0, 1000).mapToObj(i -> new Range((i * i) << 30, 4096)).toList();

        String value = MissingData.adding("", ranges);

        Labels.check(Map.of(MissingData.LABEL, value));
        assertTrue(value.endsWith("," + ranges.getLast().offset() + "+4096"), value);
        ranges.forEach(range -> assertEquals(value, MissingData.adding(value, List.of(range))));
    }
}
