package io.ashlar.dataplane.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.metadata.model.LocationRow;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class MirrorSessionTest {

    @Test
    void remembersOnlyTheOldestAndTheNewestOfManyUnansweredRequests() {
        LocationRow location =
                new LocationRow(
                        new MirrorId(1),
                        new ExtentId(1),
                        new ServerId("s"),
                        new DeviceId(new UUID(1, 2)));
        MirrorSession session = new MirrorSession(location, false, true, 0, 0);
        long last = 2L * MirrorSession.MAX_ASKS;
        long newest = 0;
        for (long now = 0; now <= last; now++) {
            newest = session.ask(now);
        }
        assertEquals(last, session.silentFor(last));

        session.readLeaseGranted(new MirrorReply.Promised(newest - 1, 0), Timing.DEFAULT);
        assertFalse(session.readLeaseValid(last));
        session.readLeaseGranted(new MirrorReply.Promised(newest, 0), Timing.DEFAULT);
        assertTrue(session.readLeaseValid(last));
    }
}
