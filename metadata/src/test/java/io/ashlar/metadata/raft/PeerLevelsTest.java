package io.ashlar.metadata.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.event.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class PeerLevelsTest {

    private static final HostPort PEER = new HostPort("10.0.0.1", 7101);

    private final List<HostPort> asked = new ArrayList<>();
    private OptionalInt answer = OptionalInt.empty();
    private final PeerLevels levels =
            new PeerLevels(
                    peer -> {
                        asked.add(peer);
                        return answer;
                    },
                    Runnable::run);

    private int lookAt(long seconds) {
        levels.look(List.of(PEER), Duration.ofSeconds(seconds).toNanos());
        return levels.of(PEER);
    }

    @Test
    void aPeerKnowsTheFirstKindsOnlyUntilItSaysMore() {
        assertEquals(1, levels.of(PEER));
        assertEquals(1, lookAt(1));
        answer = OptionalInt.of(Event.LEVEL);
        assertEquals(Event.LEVEL, lookAt(3));
        // One that is away is what it was.
        answer = OptionalInt.empty();
        assertEquals(Event.LEVEL, lookAt(20));
        // One that was taken back to an older version says so.
        answer = OptionalInt.of(1);
        assertEquals(1, lookAt(40));
        assertEquals(4, asked.size());
    }

    @Test
    void isNotAskedAtEveryLook() {
        answer = OptionalInt.of(Event.LEVEL);
        lookAt(1);
        lookAt(2);
        lookAt(3);
        assertEquals(1, asked.size());
    }

    /** Whoever leads again has not heard what was said meanwhile. */
    @Test
    void asksAllAgainWhenALeadershipBegins() {
        answer = OptionalInt.of(Event.LEVEL);
        lookAt(1);
        answer = OptionalInt.empty();
        levels.restart();
        assertEquals(1, lookAt(2));
        assertEquals(2, asked.size());
    }

    @Test
    void forgetsWhoLeftTheGroup() {
        answer = OptionalInt.of(Event.LEVEL);
        lookAt(1);
        levels.look(List.of(), 0);
        assertEquals(1, levels.of(PEER));
    }

    @Test
    void oneThatIsAwayIsAskedAgainSoon() {
        answer = OptionalInt.of(Event.LEVEL);
        lookAt(0);
        answer = OptionalInt.empty();
        lookAt(20);

        answer = OptionalInt.of(1);
        assertEquals(1, lookAt(22));
    }
}
