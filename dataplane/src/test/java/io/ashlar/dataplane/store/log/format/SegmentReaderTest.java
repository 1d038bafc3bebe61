package io.ashlar.dataplane.store.log.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.store.file.ByteSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SegmentReaderTest {

    @Test
    void readsNothingBeyondTheEndOfTheSegment() throws IOException {
        long end = 1 << 20;
        List<Long> ends = new ArrayList<>();
        ByteSource log =
                (target, at) -> {
                    ends.add(at + target.remaining());
                    return 0;
                };
        assertTrue(new SegmentReader(log, end, 1).record(end - 4096).isEmpty());
        assertEquals(List.of(end), ends);
    }
}
