package io.ashlar.dataplane.server.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReconnectionsTest {

    private final List<VolumeId> reconnected = new ArrayList<>();
    private final Reconnections reconnections = new Reconnections(reconnected::add);

    private static Answer.Reconnect request(long volume, long number) {
        return new Answer.Reconnect(new VolumeId(volume), number, List.of());
    }

    /**
     * The group repeats a request until the requester has seen it done, and a new leader repeats it
     * too.
     */
    @Test
    void eachRequestIsHandledOnce() {
        reconnections.heard(List.of(request(3, 77)));
        assertEquals(List.of(77L), reconnections.done());
        reconnections.heard(List.of(request(3, 77), request(4, 78)));
        reconnections.heard(List.of());
        assertEquals(List.of(), reconnections.done());
        reconnections.heard(List.of(request(3, 77)));
        assertEquals(List.of(77L), reconnections.done());
        assertEquals(List.of(new VolumeId(3), new VolumeId(4)), reconnected);
        reconnections.heard(List.of(request(3, 79)));
        assertEquals(3, reconnected.size());
    }
}
