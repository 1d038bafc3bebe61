package io.ashlar.ops.health.notify;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.Delivery;
import io.ashlar.metadata.model.Delivery.Announced;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class AnnouncementsTest {

    private static final long SECOND = 1_000_000_000L;
    private static final Problem DOWN = new Problem(Situation.SERVER_DOWN, "s3", "it is down");
    private static final Problem DEGRADED = ProblemKind.DEGRADED.of("", "it is degraded");

    private final Announcements announcements = new Announcements(0);
    private List<Announced> known = List.of();
    private Set<Announced> expected = Set.of();
    private long now;

    /** Returns the numbers of begun and ended problems of each message in this time. */
    private List<List<Integer>> during(int seconds, Problem... problems) {
        List<List<Integer>> messages = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            now += SECOND;
            announcements
                    .poll(new Situation(List.of(problems), expected, _ -> false), known, now)
                    .ifPresent(change -> {
                        known = change.announced();
                        messages.add(List.of(change.began().size(), change.ended().size()));
                    });
        }
        return messages;
    }

    @Test
    void theReturnOfAServerWaitsForAShortResync() {
        assertEquals(List.of(), during(10, DOWN));
        assertEquals(List.of(List.of(2, 0)), during(20, DOWN, DEGRADED));
        assertEquals(List.of(), during(100, DEGRADED));
        assertEquals(List.of(List.of(0, 2)), during(20));
    }

    @Test
    void itDoesNotWaitForALongOne() {
        during(20, DOWN, DEGRADED);
        assertEquals(List.of(List.of(0, 1)), during(3600, DEGRADED));
        assertEquals(List.of(List.of(0, 1)), during(20));
    }

    @Test
    void aProblemThatFlapsDelaysAnotherOnlyForAMinute() {
        Problem flapping = ProblemKind.PEER_DOWN.of("m1", "it is down");
        List<List<Integer>> messages = new ArrayList<>();
        for (int i = 0; i < 7; i++) {
            messages.addAll(during(9, DOWN, flapping));
            messages.addAll(during(1, DOWN));
        }
        assertEquals(List.of(List.of(1, 0)), messages);
    }

    @Test
    void aProblemThatKeepsComingBackStaysOpenUntilItIsGoneForAWhile() {
        List<List<Integer>> messages = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            messages.addAll(during(60, DOWN));
            messages.addAll(during(60));
        }
        assertEquals(5, messages.size());
        assertEquals(List.of(1, 0), messages.getLast());
        assertEquals(List.of(List.of(0, 1)), during(15 * 60));

        during(3600);
        assertEquals(List.of(List.of(1, 0)), during(60, DOWN));
        assertEquals(List.of(List.of(0, 1)), during(60));
    }

    @Test
    void aNewLeaderHasTimeToFindAStalledCopyAgain() {
        known = List.of(new Announced(ProblemKind.COPY_STALLED.id(), "db"));
        assertEquals(List.of(), during(15 * 60));
        assertEquals(List.of(List.of(0, 1)), during(5 * 60));
    }

    @Test
    void manyNoticesLeaveRoomForAFailure() {
        Problem[] problems =
                IntStream.range(0, 1000)
                        .mapToObj(n -> ProblemKind.BACKUP.of("v" + n, "it failed"))
                        .toArray(Problem[]::new);
        during(60, problems);
        problems[999] = DOWN;

        assertEquals(List.of(List.of(1, 0)), during(60, problems));
    }

    @Test
    void theAnnouncedProblemsAreBounded() {
        during(
                60,
                IntStream.range(0, 1000)
                        .mapToObj(n -> ProblemKind.COPY_STALLED.of("v" + n, "it stalls"))
                        .toArray(Problem[]::new));

        assertEquals(Delivery.MAX_ANNOUNCED, known.size());
    }

    @Test
    void theResyncAfterMaintenanceIsSilentForAnHour() {
        expected = Set.of(Announced.of(DEGRADED));
        during(60, DEGRADED);
        expected = Set.of();

        assertEquals(List.of(), during(3600, DEGRADED));
        assertEquals(List.of(List.of(1, 0)), during(600, DEGRADED));
    }

    @Test
    void aRestartDoesNotEndTheWarningOfADeviceThatFills() {
        during(20, ProblemKind.DEVICE_FILLING.of("s1:/disk", "it fills"));

        assertEquals(List.of(), during(5 * 3600));
        assertEquals(List.of(List.of(0, 1)), during(2 * 3600));
    }
}
