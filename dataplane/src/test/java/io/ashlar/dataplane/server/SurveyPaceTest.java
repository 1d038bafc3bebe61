package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.nbd.ClientTotals;
import io.ashlar.dataplane.server.SurveyPace.Signs;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SurveyPaceTest {
    private static final Signs IDLE = new Signs(7, 4096, Map.of());

    private final SurveyPace pace = new SurveyPace();

    private List<Integer> looksThatAsk(int looks, boolean busy) {
        return IntStream.range(0, looks).filter(_ -> pace.asks(IDLE, busy)).boxed().toList();
    }

    @Test
    void anIdleServerAsksNowAndThen() {
        assertEquals(List.of(0, 5, 10), looksThatAsk(12, /* busy= */ false));
    }

    @Test
    void aBusyOneAsksAtEachLook() {
        assertEquals(List.of(0, 1, 2), looksThatAsk(3, /* busy= */ true));
    }

    @Test
    void eachSignOfWorkEndsTheRest() {
        ClientTotals oneRead = new ClientTotals(1, 0, 0, 4096, 0, 0.001);
        for (Signs work :
                List.of(
                        new Signs(8, 4096, Map.of()),
                        new Signs(7, 8192, Map.of()),
                        new Signs(7, 4096, Map.of("db", oneRead)))) {
            assertTrue(pace.asks(IDLE, /* busy= */ false));
            assertFalse(pace.asks(IDLE, /* busy= */ false));
            assertTrue(pace.asks(work, /* busy= */ false), work.toString());
        }
    }
}
