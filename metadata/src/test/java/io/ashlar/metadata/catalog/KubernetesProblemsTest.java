package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KubernetesProblemsTest {

    private static final long SECOND = 1_000_000_000;
    private static final Problem NODE = ProblemKind.NODE_LOST.of("n1", "lost");
    private static final Problem SHARE = ProblemKind.SHARE_DOWN.of("data", "down");

    private final KubernetesProblems problems = new KubernetesProblems();

    private void report(long reporter, long at, Problem... found) {
        problems.heard(new Query.ReportProblems(reporter, List.of(found)), at * SECOND);
    }

    @Test
    void aProblemLastsWhileAnyProcessRepeatsIt() {
        report(1, 0, NODE);
        report(2, 0, NODE);
        report(3, 30, SHARE);
        assertEquals(List.of(NODE, SHARE), problems.current(30 * SECOND));
        report(1, 40);
        assertEquals(List.of(NODE, SHARE), problems.current(60 * SECOND));
        assertEquals(List.of(SHARE), problems.current(61 * SECOND));
        report(3, 62);
        assertEquals(List.of(), problems.current(62 * SECOND));
    }

    @Test
    void onlyTheFirstProblemsOfItsOwnKindsAreShownAndEachIsOneLine() {
        report(1, 0, ProblemKind.DEGRADED.of("data", "forged"));
        IntStream.range(2, 20)
                .forEach(n -> report(n, 0, ProblemKind.NODE_LOST.of("n" + n, "a\r\nb")));
        assertEquals(
                IntStream.range(10, 20)
                        .mapToObj(n -> ProblemKind.NODE_LOST.of("n" + n, "a b"))
                        .toList(),
                problems.current(0));
    }
}
