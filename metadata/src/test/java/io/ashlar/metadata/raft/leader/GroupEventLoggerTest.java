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

    private List<String> look(long second, String leader, Map<String, Boolean> others) {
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
        assertEquals(List.of("m1 leads the metadata group"), look(1, "m1", Map.of()));
        assertEquals(List.of(), look(2, "m1", Map.of()));
        assertEquals(List.of(), look(3, "", Map.of()));
        assertEquals(List.of("m2 leads the metadata group"), look(4, "m2", Map.of()));
    }

    @Test
    void reportsAMissingLeaderAfterTheGracePeriod() {
        assertEquals(List.of(), look(1, "", Map.of()));
        assertEquals(List.of(), look(5, "", Map.of()));
        assertEquals(List.of("nobody leads the metadata group"), look(6, "", Map.of()));
        assertEquals(List.of(), look(9, "", Map.of()));
        assertEquals(List.of("m1 leads the metadata group"), look(10, "m1", Map.of()));
    }

    @Test
    void reportsPeersThatStopAndResumeAnswering() {
        look(1, "m1", Map.of("m2", true, "m3", true));
        assertEquals(
                List.of("metadata peer m3 does not answer"),
                look(2, "m1", Map.of("m2", true, "m3", false)));
        assertEquals(List.of(), look(3, "m1", Map.of("m2", true, "m3", false)));
        assertEquals(
                List.of("metadata peer m3 answers again"),
                look(4, "m1", Map.of("m2", true, "m3", true)));
    }

    @Test
    void ignoresRemovedPeersAndAnotherLeadersFollowers() {
        look(1, "m1", Map.of("m2", true, "m3", false));
        assertEquals(List.of(), look(2, "m1", Map.of("m2", true)));
        look(3, "m1", Map.of("m2", false));
        assertEquals(List.of("m2 leads the metadata group"), look(4, "m2", Map.of()));
    }
}
