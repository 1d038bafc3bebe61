package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.refusal;
import static io.ashlar.metadata.catalog.Cluster.server;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.model.VolumeLimits;
import io.ashlar.metadata.model.VolumePolicy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests policy changes, on a volume with two mirrors on three servers. Server 1 coordinates it. */
class PolicyTest extends CatalogFixture {

    private static final VolumeLimits LIMITS =
            new VolumeLimits(500, 50 << 20, Duration.ofSeconds(10));

    private final Repairs repairs = new Repairs();
    private final VolumeId id = new VolumeId(1);

    @BeforeEach
    void make() {
        registerServers(3);
        assertEquals(id, addVolume("db", GIB, 2).volume().id());
        catalog.submit(acquireLease(id, 1));
        look();
    }

    private void look() {
        repairs.due(tables, LeaderView.NOTHING, 0).forEach(this::done);
    }

    private Answer configure(VolumePolicy next) {
        return catalog.submit(new Command.ConfigureVolume(id, row(id).policy(), next));
    }

    @Test
    void itsCoordinatorHearsOfNewLimits() {
        assertFalse(row(id).outgrown());
        Answer answer = configure(new VolumePolicy(2, 1, LIMITS));
        assertEquals(LIMITS, view(answer).volume().policy().limits());
        assertTrue(row(id).outgrown());
        assertEquals(List.of(row(id)), list(new Query.ListReplanned(server(1))).volumes());
        assertEquals(answer, configure(new VolumePolicy(2, 1, LIMITS)), "the same again");
    }

    @Test
    void oneOfTwoConcurrentChangesConflicts() {
        VolumePolicy seen = row(id).policy();
        configure(new VolumePolicy(2, 2));
        refused(
                ErrorCode.CONFLICT,
                new Command.ConfigureVolume(id, seen, new VolumePolicy(2, 1, LIMITS)));
    }

    @Test
    void aMirrorMoreIsPlannedAndLaterGoesAgain() {
        configure(new VolumePolicy(3, 1));
        look();
        assertEquals(3, firstExtent(id).mirrors().size());
        addMember(firstExtent(id).mirrors().getLast());
        configure(new VolumePolicy(1, 1));
        look();
        assertEquals(2, firstExtent(id).retiring().size());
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
