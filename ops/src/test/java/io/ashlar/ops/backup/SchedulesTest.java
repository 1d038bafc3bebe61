package io.ashlar.ops.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.ops.testing.FaultyClient;
import org.junit.jupiter.api.Test;

/** A setting of a schedule is never dropped silently. */
class SchedulesTest {

    @Test
    void aSettingIsSentOnlyToALeaderThatKnowsIt() {
        int previous = ClusterVersion.MINIMUM.level();
        int latest = ClusterVersion.LATEST.level();
        FaultyClient leader = new FaultyClient();
        Schedules.checkLeaderKnows(leader, previous);

        leader.on(Query.ShowVersions.class).answer(_ -> new Answer.Versions(latest, previous, ""));
        Schedules.checkLeaderKnows(leader, latest);

        leader.on(Query.ShowVersions.class)
                .answer(_ -> new Answer.Versions(previous, previous, ""));
        StorageException refusal =
                assertThrows(
                        StorageException.class, () -> Schedules.checkLeaderKnows(leader, latest));
        assertEquals(ErrorCode.WRONG_VERSION, refusal.code());
    }
}
