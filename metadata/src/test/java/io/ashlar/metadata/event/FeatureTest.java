package io.ashlar.metadata.event;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.model.ServerReport;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureTest {

    @Test
    void thePeersLevelsAreThoseThatWereReleased() {
        assertEquals(
                List.of(
                        Stamped.TIMED,
                        Stamped.RENUMBERED,
                        Stamped.BATCHED,
                        Event.VolumeTrimmed.LEVEL,
                        Event.NVME_LEVEL,
                        Event.API_LEVEL,
                        Event.REWRITE_LEVEL,
                        Event.NUMBERED_SUBSYSTEMS_LEVEL),
                Stream.of(
                                Feature.TIMESTAMPS,
                                Feature.RENUMBERING,
                                Feature.BATCHES,
                                Feature.FLATTENING,
                                Feature.NVME,
                                Feature.TOKENS,
                                Feature.REWRITES,
                                Feature.NUMBERED_SUBSYSTEMS)
                        .map(Feature::peerLevel)
                        .toList());
    }

    @Test
    void theServersLevelsAreThoseThatWereReleased() {
        assertEquals(
                List.of(
                        ServerReport.SNAPSHOTS,
                        ServerReport.PUBLICATIONS,
                        ServerReport.ENCRYPTION,
                        ServerReport.BALANCING,
                        ServerReport.FLATTEN,
                        ServerReport.NVME,
                        ServerReport.RENAME,
                        ServerReport.NUMBERED_SUBSYSTEMS),
                Stream.of(
                                Feature.SNAPSHOTS,
                                Feature.PUBLICATIONS,
                                Feature.ENCRYPTION,
                                Feature.BALANCING,
                                Feature.FLATTENING,
                                Feature.NVME,
                                Feature.RENAMING,
                                Feature.NUMBERED_SUBSYSTEMS)
                        .map(Feature::serverLevel)
                        .toList());
    }

    /** Both were released as compile-time constants, so they cannot be computed. */
    @Test
    void thisVersionHasTheLatestLevels() {
        assertEquals(Feature.latestPeerLevel(), Event.LEVEL);
        assertEquals(Feature.latestServerLevel(), ServerReport.ABILITIES);
    }
}
