package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.message.MirrorRequest;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the choice of a mirror for reads. A is the local mirror. */
final class SlowDeviceReadsTest {

    private final CoordinatorFixture fixture = CoordinatorFixture.reaching(List.of(A, B));

    private List<MirrorId> readFrom() {
        fixture.read(0);
        return Stream.of(A, B)
                .filter(mirror ->
                        fixture.taken(mirror).stream()
                                .anyMatch(MirrorRequest.Read.class::isInstance))
                .toList();
    }

    @Test
    void aSlowLocalMirrorIsAvoidedUntilItRecovers() {
        fixture.slow(A);
        assertEquals(List.of(B), readFrom());
        assertEquals(List.of(B), readFrom());
        fixture.slow();
        assertEquals(List.of(A), readFrom());
    }

    @Test
    void aSlowMirrorServesWhenNoOtherCan() {
        fixture.slow(A);
        fixture.linkBreaks(B);
        assertEquals(List.of(A), readFrom());
    }
}
