package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StrengthTest {

    private static Strength of(int peers, int silent) {
        return new Strength(
                peers,
                Stream.iterate(1, n -> n + 1)
                        .limit(silent)
                        .map(port -> new HostPort("h", port))
                        .toList());
    }

    private static String risk(int peers, int silent) {
        return of(peers, silent).risk().orElse("");
    }

    @Test
    void aMajorityGoesOn() {
        assertEquals(
                List.of(0, 0, 1, 1, 2),
                Stream.of(1, 2, 3, 4, 5).map(peers -> of(peers, 0).spare()).toList());
        assertEquals(0, of(3, 1).spare());
        assertEquals(-1, of(4, 2).spare());
    }

    @Test
    void tellsWhatOneMoreLossWouldDo() {
        assertEquals("", risk(3, 0));
        assertEquals("", risk(5, 0));
        assertEquals(
                "the loss of one of the 2 metadata peers stops the group: add a third", risk(2, 0));
        assertEquals(
                "4 metadata peers tolerate no more failures than 3 do: add or remove one",
                risk(4, 0));
        assertEquals(
                "the loss of one more metadata peer stops the group: bring back or remove h:1",
                risk(3, 1));
        assertEquals("not all metadata peers answer: bring back or remove h:1", risk(5, 1));
    }
}
