package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeHeartbeatsTest {

    private static final long SECOND = 1_000_000_000L;
    private static final List<String> ADDRESSES = List.of("10.0.0.1");

    private final NodeHeartbeats nodes = new NodeHeartbeats();

    private long silentSeconds(long at, String... volumes) {
        return nodes.state(new Query.ShowNode("n1", List.of(volumes)), at * SECOND).silentMillis()
                / 1000;
    }

    private Answer.NodeState beat(long at) {
        return nodes.heard(new Query.NodeHeartbeat("n1", ADDRESSES), at * SECOND);
    }

    private void report(long at, String volume, long readBytes, long writtenBytes) {
        ServerReport.VolumeUse use =
                new ServerReport.VolumeUse(volume, 0, 0, readBytes, writtenBytes, 0, 0, 0);
        ServerReport report =
                new ServerReport(
                        "",
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(use),
                        0,
                        Set.of(),
                        ServerLoad.NONE);
        nodes.heard(new Query.Heartbeat(new ServerId("s1"), 1, report), at * SECOND);
    }

    @Test
    void aHeartbeatIsAnsweredWithTheSilenceThatItEnds() {
        assertEquals(new Answer.NodeState(0, List.of()), beat(100));
        assertEquals(new Answer.NodeState(45_000, ADDRESSES), beat(145));
        assertEquals(5, silentSeconds(150));
    }

    @Test
    void aLeaderCountsOnlyTheTimeForWhichItHasListened() {
        beat(0);
        nodes.restart();
        report(60, "other", 0, 0);
        assertEquals(10, silentSeconds(70));
    }

    @Test
    void writesToTheNamedVolumesCountAsHeartbeats() {
        beat(0);
        report(30, "db", 0, 100);
        report(35, "backed-up", 100, 0);
        assertEquals(10, silentSeconds(40, "idle", "db"));
        assertEquals(40, silentSeconds(40, "idle", "backed-up"));
    }

    @Test
    void aNodeThatHasLeftIsForgottenAndStaysSilent() {
        beat(0);
        assertEquals(
                new Answer.NodeState(3_600_000, List.of()),
                nodes.state(new Query.ShowNode("n1", List.of()), 3600 * SECOND));
    }
}
