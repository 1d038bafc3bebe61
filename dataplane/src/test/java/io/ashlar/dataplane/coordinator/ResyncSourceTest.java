package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.MirrorId;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ResyncSourceTest {
    private static final MirrorId A = new MirrorId(1);
    private static final MirrorId B = new MirrorId(2);

    private static MirrorId best(int page, ResyncSource... sources) {
        return Collections.min(List.of(sources), ResyncSource.forPage(page)).mirror();
    }

    @Test
    void prefersTheLocalMirrorOnlyWhileItIsNotBusier() {
        for (int page = 0; page < 20; page++) {
            assertEquals(
                    A, best(page, new ResyncSource(A, true, 1), new ResyncSource(B, false, 1)));
            assertEquals(
                    B, best(page, new ResyncSource(A, true, 2), new ResyncSource(B, false, 1)));
        }
    }

    @Test
    void idleRemoteMirrorsShareThePages() {
        long fromA =
                IntStream.range(0, 1000)
                        .filter(page ->
                                best(
                                                page,
                                                new ResyncSource(A, false, 0),
                                                new ResyncSource(B, false, 0))
                                        .equals(A))
                        .count();
        assertTrue(fromA > 400 && fromA < 600, fromA + " of 1000");
    }
}
