package io.ashlar.metadata.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.config.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class PeerLevelsTest {

    private static final HostPort PEER = new HostPort("10.0.0.1", 7101);
    private static final OptionalInt NONE = OptionalInt.empty();
    private static final OptionalInt OLD = OptionalInt.of(16);
    private static final OptionalInt NEW = OptionalInt.of(17);

    private final List<Runnable> queries = new ArrayList<>();
    private OptionalInt answer = NONE;
    private final PeerLevels levels = new PeerLevels(_ -> answer, queries::add);

    private OptionalInt poll(long seconds) {
        long now = Duration.ofSeconds(seconds).toNanos();
        levels.poll(List.of(PEER), now);
        return levels.of(PEER, now);
    }

    private OptionalInt answered(long seconds, OptionalInt level) {
        poll(seconds);
        answer = level;
        queries.removeLast().run();
        return poll(seconds);
    }

    @Test
    void followsTheAnswersOfAPeer() {
        assertEquals(OLD, answered(0, OLD));
        assertEquals(NEW, answered(2, NEW));
        assertEquals(NONE, answered(4, NONE));
        assertEquals(OLD, answered(6, OLD));
    }

    @Test
    void doesNotAskOnEveryPoll() {
        poll(0);
        poll(1);
        assertEquals(1, queries.size());
    }

    @Test
    void theAnswerOfAFrozenPeerExpires() {
        answered(0, NEW);
        assertEquals(NEW, poll(4));
        assertEquals(NONE, poll(7));
    }

    @Test
    void aLateAnswerDoesNotReplaceANewerOne() {
        poll(0);
        answered(2, OLD);
        answer = NEW;
        queries.removeFirst().run();
        assertEquals(OLD, poll(2));
    }

    @Test
    void forgetsRemovedPeers() {
        answered(0, NEW);
        levels.poll(List.of(), 0);
        assertEquals(NONE, levels.of(PEER, 0));
    }
}
