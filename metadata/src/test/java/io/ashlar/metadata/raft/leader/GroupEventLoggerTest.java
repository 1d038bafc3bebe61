package io.ashlar.metadata.raft.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class GroupEventLoggerTest {

    private final GroupEventLogger bulletin = new GroupEventLogger();

    private List<String> poll(long second, String leader, Map<String, Boolean> others) {
        return bulletin
                .poll(
                        Optional.of(leader).filter(name -> !name.isEmpty()),
                        new TreeMap<>(others),
                        TimeUnit.SECONDS.toNanos(second))
                .stream()
                .map(GroupEventLogger.Line::text)
                .toList();
    }

    @Test
    void reportsEachNewLeaderOnce() {
        assertEquals(List.of("m1 leads the metadata group"), poll(1, "m1", Map.of()));
        assertEquals(List.of(), poll(2, "m1", Map.of()));
        assertEquals(List.of(), poll(3, "", Map.of()));
        assertEquals(List.of("m2 leads the metadata group"), poll(4, "m2", Map.of()));
    }

    @Test
    void reportsAMissingLeaderAfterTheGracePeriod() {
        assertEquals(List.of(), poll(1, "", Map.of()));
        assertEquals(List.of(), poll(5, "", Map.of()));
        assertEquals(List.of("the metadata group has no leader"), poll(6, "", Map.of()));
        assertEquals(List.of(), poll(9, "", Map.of()));
        assertEquals(List.of("m1 leads the metadata group"), poll(10, "m1", Map.of()));
    }

    @Test
    void reportsPeersThatStopAndResumeAnswering() {
        poll(1, "m1", Map.of("m2", true, "m3", true));
        assertEquals(
                List.of("metadata peer m3 does not answer"),
                poll(2, "m1", Map.of("m2", true, "m3", false)));
        assertEquals(List.of(), poll(3, "m1", Map.of("m2", true, "m3", false)));
        assertEquals(
                List.of("metadata peer m3 answers again"),
                poll(4, "m1", Map.of("m2", true, "m3", true)));
    }

    @Test
    void ignoresRemovedPeersAndAnotherLeadersFollowers() {
        poll(1, "m1", Map.of("m2", true, "m3", false));
        assertEquals(List.of(), poll(2, "m1", Map.of("m2", true)));
        poll(3, "m1", Map.of("m2", false));
        assertEquals(List.of("m2 leads the metadata group"), poll(4, "m2", Map.of()));
    }
}
