package io.ashlar.ops.action.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Feature;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.MetadataRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class VolumeCreationTest {

    private static final VolumePolicy PLAIN = new VolumePolicy(3, 1);
    private static final VolumePolicy TWO_COPIES = PLAIN.withMinCopies(2);

    /** A group that ignores the rules for mirrors, and the block size. */
    private static final class OldGroup implements MetadataRequests {
        final List<Class<?>> requests = new ArrayList<>();
        private final Answer level;

        OldGroup(Answer level) {
            this.level = level;
        }

        @Override
        public <A extends Answer> A ask(Query query, Class<A> expected) {
            requests.add(query.getClass());
            return Answers.expect(level, expected);
        }

        @Override
        public <A extends Answer> A submit(Command command, Class<A> expected) {
            requests.add(command.getClass());
            VolumeRow row =
                    new VolumeRow(
                            new VolumeId(1),
                            "db",
                            1 << 20,
                            1 << 20,
                            List.of(new ExtentId(1)),
                            PLAIN,
                            Lease.NEVER);
            return expected.cast(
                    command instanceof Command.DeleteVolume
                            ? new Answer.Done()
                            : new Answer.Volume(
                                    new VolumeView(
                                            row, List.of(), Map.of(), Map.of(), List.of(),
                                            List.of(), false)));
        }
    }

    private static List<Class<?>> refused(Answer level, Consumer<VolumeCreation> creation) {
        OldGroup group = new OldGroup(level);
        StorageException e =
                assertThrows(
                        StorageException.class, () -> creation.accept(new VolumeCreation(group)));
        assertEquals(ErrorCode.WRONG_VERSION, e.code());
        return group.requests;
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
    void aPlainVolumeCostsNoQuery() {
        OldGroup group = new OldGroup(new Answer.Abilities(Feature.BATCHES.peerLevel()));

        var _ = new VolumeCreation(group).create("db", 1 << 20, 0, PLAIN);

        assertEquals(List.of(Command.CreateVolume.class), group.requests);
    }
}
