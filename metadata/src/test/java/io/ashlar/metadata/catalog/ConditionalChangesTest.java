package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.VolumeVersion;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConditionalChangesTest {
    private final ApiCluster cluster = new ApiCluster();
    private final VolumeId db = cluster.make("db");

    private Command ifUnchanged(Command command) {
        return new Command.IfMatch("db", List.of(VolumeVersion.of(cluster.row(db)).tag()), command);
    }

    @Test
    void ofTwoConcurrentChangesWithOneTagOnlyTheFirstTakesEffect() {
        Command grow = ifUnchanged(new Command.GrowVolume(db, 2 * Cluster.GIB));
        Event first =
                cluster.plan(ifUnchanged(new Command.SetLabels("db", Map.of("a", "b"), Set.of())));
        Event second = cluster.plan(grow);

        assertTrue(cluster.applies(first));
        assertFalse(cluster.applies(second));
        cluster.refused(ErrorCode.CONFLICT, grow);
    }

    @Test
    void aLeaseOrAnotherVolumeDoesNotFailTheCondition() {
        Event snapshot = cluster.plan(ifUnchanged(Cluster.planSnapshot("db", "s")));
        cluster.attach(db);
        cluster.make("other");
        assertTrue(cluster.applies(snapshot));
    }
}
