package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.catalog;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.holder;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests policy changes, on a volume with two mirrors on three servers. Server 1 coordinates it. */
class PolicyTest {

    private static final VolumeLimits LIMITS =
            new VolumeLimits(500, 50 << 20, Duration.ofSeconds(10));

    private final Catalog catalog = catalog(3);
    private final Repairs repairs = new Repairs();
    private final VolumeId id = new VolumeId(1);

    @BeforeEach
    void make() {
        assertEquals(id, view(catalog.submit(createVolume("db", GIB, 2))).volume().id());
        catalog.submit(new Command.AcquireLease(id, holder(1, 1), false));
        look();
    }

    private void look() {
        repairs.due(catalog.tables(), 0)
                .forEach(command -> assertEquals(new Answer.Done(), catalog.submit(command)));
    }

    private VolumeRow row() {
        return catalog.tables().volumes().get(id).orElseThrow();
    }

    private ExtentRow extent() {
        return catalog.tables().extents().get(row().extents().getFirst()).orElseThrow();
    }

    private Answer configure(VolumePolicy next) {
        return catalog.submit(new Command.ConfigureVolume(id, row().policy(), next));
    }

    @Test
    void itsCoordinatorHearsOfNewLimits() {
        assertFalse(row().outgrown());
        Answer answer = configure(new VolumePolicy(2, 1, LIMITS));
        assertEquals(LIMITS, view(answer).volume().policy().limits());
        assertTrue(row().outgrown());
        assertEquals(
                List.of(row()),
                ((Answer.Volumes) catalog.ask(new Query.ListReplanned(server(1)))).volumes());
        assertEquals(answer, configure(new VolumePolicy(2, 1, LIMITS)), "the same again");
    }

    @Test
    void oneOfTwoConcurrentChangesConflicts() {
        VolumePolicy seen = row().policy();
        configure(new VolumePolicy(2, 2));
        assertEquals(
                ErrorCode.CONFLICT,
                refusal(
                        catalog.submit(
                                new Command.ConfigureVolume(
                                        id, seen, new VolumePolicy(2, 1, LIMITS)))));
    }

    @Test
    void aMirrorMoreIsPlannedAndLaterGoesAgain() {
        configure(new VolumePolicy(3, 1));
        look();
        assertEquals(3, extent().mirrors().size());
        catalog.submit(
                Cluster.changeMembers(
                        new Command.AddMember(
                                extent().id(),
                                1,
                                extent().setVersion(),
                                extent().mirrors().getLast())));
        configure(new VolumePolicy(1, 1));
        look();
        assertEquals(2, extent().retiring().size());
    }

    /** A new leader knows no peer's feature level, and a dead peer never reports one. */
    @Test
    void aSilentPeerDoesNotBlockAFeatureLevelAlreadyInUse() {
        GroupState silent =
                new GroupState(List.of("one@a:1", "two@b:1"), "one@a:1", 0, Duration.ZERO);
        Command less = new Command.ConfigureVolume(id, row().policy(), new VolumePolicy(1, 1));
        assertEquals(
                ErrorCode.WRONG_VERSION,
                refusal(
                        assertInstanceOf(
                                        Plan.Answered.class,
                                        Planner.plan(catalog.tables(), silent, less))
                                .answer()));
        configure(new VolumePolicy(2, 2));
        configure(new VolumePolicy(2, 1));
        assertInstanceOf(Plan.Proposed.class, Planner.plan(catalog.tables(), silent, less));
    }

    @Test
    void moreMirrorsThanServersAreRefused() {
        assertEquals(ErrorCode.UNPLACEABLE, refusal(configure(new VolumePolicy(4, 1))));
    }

    @Test
    void unusableLimitsAreRefused() {
        assertThrows(IllegalArgumentException.class, () -> new VolumeLimits(99, 0, Duration.ZERO));
        assertThrows(
                IllegalArgumentException.class, () -> new VolumeLimits(0, 1000, Duration.ZERO));
        assertThrows(
                IllegalArgumentException.class,
                () -> new VolumeLimits(500, 0, Duration.ofHours(2)));
    }
}
