package io.ashlar.ops.volume;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class VolumeCreationTest {

    private static final VolumePolicy PLAIN = new VolumePolicy(3, 1);
    private static final VolumePolicy SINGLE_COPY = PLAIN.withMinCopies(1);

    /** Returns a group of release 0.3.0. */
    private static FaultyClient oldGroup(List<Class<?>> requests) {
        Answer plain = new Answer.Volume(MemoryCluster.takingSnapshots().create("db", 3));
        FaultyClient group = new FaultyClient();
        group.on(Query.class).answer(_ -> new Answer.Versions(16, 0, ""));
        group.on(Command.class).answer(_ -> plain);
        group.on(Object.class).before(request -> requests.add(request.getClass()));
        return group;
    }

    @Test
    void anOlderLeaderIsNotAskedToStoreASingleCopy() {
        List<Class<?>> requests = new ArrayList<>();
        VolumeCreation creation =
                new VolumeCreation(oldGroup(requests), VolumeSettings.NONE, Map.of());

        assertFails(ErrorCode.WRONG_VERSION, () -> creation.create("db", 1 << 20, 0, SINGLE_COPY));
        assertFails(
                ErrorCode.WRONG_VERSION,
                () -> creation.createClone(new SnapshotName("base", "s"), "db", 0, SINGLE_COPY));
        assertFalse(requests.stream().anyMatch(Command.class::isAssignableFrom));
    }

    @Test
    void anOlderLeaderIsNotAskedToRaiseOneMirrorToThree() {
        Answer single = new Answer.Volume(MemoryCluster.takingSnapshots().create("db", 1));
        FaultyClient group = new FaultyClient();
        group.on(Query.class)
                .answer(query ->
                        query instanceof Query.ShowVersions
                                ? new Answer.Versions(16, 0, "")
                                : single);
        group.on(Command.class).answer(command -> fail("submitted " + command));
        VolumeSettingsChange change = new VolumeSettingsChange(group, "db");

        assertFails(
                ErrorCode.WRONG_VERSION,
                () -> change.run(VolumeSettings.NONE.with(VolumeSetting.MIRRORS, 3)));
    }

    @Test
    void aPlainVolumeCostsNoQuery() {
        List<Class<?>> requests = new ArrayList<>();
        FaultyClient group = oldGroup(requests);

        var _ =
                new VolumeCreation(group, VolumeSettings.NONE, Map.of())
                        .create("db", 1 << 20, 0, PLAIN);

        assertEquals(List.of(Command.CreateVolume.class), requests);
    }
}
