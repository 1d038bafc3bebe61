package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.releaseLease;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.event.Stamped;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.table.Schema;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which lossy activations must be reported. Server 1 has reported the extent as idle at seq
 * 7.
 */
final class IdleExtentsTest extends CatalogFixture {

    private static final VolumeId VOLUME = new VolumeId(1);
    private static final ExtentId EXTENT = new ExtentId(1);
    private static final MirrorId A = new MirrorId(1);
    private static final MirrorId B = new MirrorId(2);

    @BeforeEach
    void becomeIdle() {
        registerServers(2);
        catalog.submit(Cluster.createVolume("db", Cluster.GIB, 2));
        takeOver(1, 0, false);
        report(1, 7);
    }

    private void report(long epoch, long seq) {
        ExtentFlush idle = new ExtentFlush(EXTENT, epoch, new FlushedPosition(0, seq));
        done(new Command.RecordIdleExtents(Cluster.holder(1, 1), List.of(idle)));
    }

    private void takeOver(int server, long lastSeq, boolean lossy) {
        long epoch = forceLease(VOLUME, server);
        Command.Activate activate =
                new Command.Activate(
                        EXTENT,
                        epoch,
                        row(EXTENT).setVersion(),
                        List.of(row(EXTENT).inSync().getLast()),
                        lastSeq + 1,
                        lossy);
        applied(activate);
        catalog.submit(releaseLease(VOLUME, server, epoch));
    }

    private boolean reportsPowerCutAt(long lastSeq) {
        takeOver(1, lastSeq, true);
        return row(EXTENT).lossUntold();
    }

    @Test
    void anExtentThatEndsAtItsIdleSeqHasLostNothing() {
        assertFalse(reportsPowerCutAt(7));
        assertFalse(reportsPowerCutAt(7));
        assertTrue(reportsPowerCutAt(8));
    }

    @Test
    void anEarlierLossStaysDue() {
        assertTrue(reportsPowerCutAt(8));
        report(2, 8);
        assertTrue(reportsPowerCutAt(8));
    }

    @Test
    void aCoordinatorOfAnEarlierVersionVoidsTheRecordAndDelayedReports() {
        takeOver(2, 7, false);
        report(1, 7);
        assertTrue(reportsPowerCutAt(7));
    }

    @Test
    void anOverrideIsAlwaysReported() {
        assertEquals(List.of(B), row(EXTENT).inSync());
        catalog.submit(new Command.ExpireServer(Cluster.server(2), 1));
        done(
                new Command.OverrideInSync(
                        EXTENT,
                        row(EXTENT).setVersion(),
                        A,
                        "ann",
                        "lost",
                        5,
                        Command.OverrideInSync.Loss.FLUSHED_WRITES));
        report(1, 7);
        assertTrue(reportsPowerCutAt(7));
    }

    @Test
    void aDeletedVolumeLeavesNoRecord() {
        assertEquals(List.of(7L), tables.table(Schema.IDLE_EXTENTS).rows());
        catalog.submit(new Command.DeleteVolume("db", true).permanently());
        assertEquals(List.of(), tables.table(Schema.IDLE_EXTENTS).rows());
    }

    private Publications publish(Publications next) {
        Chronicle.apply(tables, new Stamped(new Event.VolumePublished(VOLUME, next), 0));
        assertEquals(next, row(VOLUME).publications());
        return next;
    }

    @Test
    void aNewHostStartsCleanOnlyIfNoEarlierWriterIsLeft() {
        tables.putTally(tables.tally().withLevel(ClusterVersion.MINIMUM.level()));
        heartbeat(1, Cluster.ABLE);
        Publications now = publish(Publications.NONE.with("nqn.2026-01.test:a", false, true));
        assertTrue(reportsPowerCutAt(8));
        now = publish(now.with("nqn.2026-01.test:b", false, true));
        now = publish(now.without("nqn.2026-01.test:b"));
        now = publish(now.empty());
        assertTrue(row(EXTENT).lossUntold());

        publish(now.with("nqn.2026-01.test:b", false, true));

        assertFalse(row(EXTENT).lossUntold());
    }
}
