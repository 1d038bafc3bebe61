package io.ashlar.ops.action.volume;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.testing.FaultyClient;
import io.ashlar.ops.testing.MemoryCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class VolumeCreationTest {

    private static final VolumePolicy PLAIN = new VolumePolicy(3, 1);
    private static final VolumePolicy TWO_COPIES = PLAIN.withMinCopies(2);

    /** Returns a group that ignores the rules for mirrors, and the block size. */
    private static FaultyClient oldGroup(Answer level, List<Class<?>> requests) {
        Answer plain = new Answer.Volume(MemoryCluster.takingSnapshots().create("db", 3));
        FaultyClient group = new FaultyClient();
        group.on(Query.class).answer(_ -> level);
        group.on(Command.class).answer(_ -> plain);
        group.on(Command.DeleteVolume.class).answer(_ -> new Answer.Done());
        group.on(Object.class).before(request -> requests.add(request.getClass()));
        return group;
    }

    private static List<Class<?>> refused(Answer level, Consumer<VolumeCreation> creation) {
        List<Class<?>> requests = new ArrayList<>();
        FaultyClient group = oldGroup(level, requests);
        assertFails(ErrorCode.WRONG_VERSION, () -> creation.accept(new VolumeCreation(group)));
        return requests;
    }

    @Test
    void createsNothingIfTheLeaderLacksAFeature() {
        Answer level = new Answer.Abilities(Feature.BATCHES.peerLevel());
        List<Class<?>> query = List.of(Query.ShowFeatureLevel.class);

        assertEquals(query, refused(level, c -> c.create("db", 1 << 20, 0, TWO_COPIES)));
        assertEquals(query, refused(level, c -> c.create("db", 1 << 20, 0, PLAIN, 4096)));
        assertEquals(
                query,
                refused(
                        level,
                        c -> c.createClone(new SnapshotName("base", "s"), "db", 0, TWO_COPIES)));
    }

    @Test
    void deletesTheVolumeIfTheLevelWasUnknownOrThatOfAnotherLeader() {
        for (Answer level :
                List.of(
                        new Answer.Rejected(ErrorCode.WRONG_VERSION, "unknown query"),
                        new Answer.Abilities(Feature.latestPeerLevel()))) {
            assertEquals(
                    List.of(
                            Query.ShowFeatureLevel.class,
                            Command.CreateVolume.class,
                            Command.DeleteVolume.class),
                    refused(level, c -> c.create("db", 1 << 20, 0, TWO_COPIES)));
        }
    }

    @Test
    void anOlderLeaderIsNotAskedToRaiseOneMirrorToThree() {
        Answer single = new Answer.Volume(MemoryCluster.takingSnapshots().create("db", 1));
        FaultyClient group = new FaultyClient();
        group.on(Query.class)
                .answer(query ->
                        query instanceof Query.ShowFeatureLevel
                                ? new Answer.Abilities(16)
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
        FaultyClient group = oldGroup(new Answer.Abilities(Feature.BATCHES.peerLevel()), requests);

        var _ = new VolumeCreation(group).create("db", 1 << 20, 0, PLAIN);

        assertEquals(List.of(Command.CreateVolume.class), requests);
    }
}
