package io.ashlar.metadata.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ashlar.common.id.MirrorId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentFlush;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.FlushedPosition;
import io.ashlar.metadata.model.InSyncMirror;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the tables record flushed positions and rolled-back mirrors. */
final class RollbacksTest {

    private final Catalog catalog = Cluster.catalog(2);
    private final VolumeView created =
            Cluster.view(catalog.submit(Cluster.createVolume("v", Cluster.GIB, 2)));

    @BeforeEach
    void serve() {
        catalog.submit(
                new Command.AcquireLease(created.volume().id(), Cluster.holder(2, 1), false));
        catalog.submit(
                Cluster.changeMembers(
                        new Command.Activate(row().id(), 1, 1, row().mirrors(), 1, false)));
    }

    @Test
    void aFlushedPositionOnlyAdvances() {
        flush(1, 7);
        flush(1, 5);
        assertEquals(new FlushedPosition(1, 7), row().flushed());
    }

    @Test
    void aRollbackEndsTheLeaseDegradesTheVolumeAndHasAnotherServerResyncIt() {
        report(1);

        assertEquals(new Lease(2, Optional.empty()), volume().lease());
        Answer.Status status = (Answer.Status) catalog.ask(new Query.ShowStatus());
        assertEquals(
                List.of("volume 'v' has 1 of 2 mirrors; rolled back to an older state: server-1"),
                status.problems().stream().map(Problem::message).toList());
        assertEquals(
                new Answer.Volumes(List.of(volume())),
                catalog.ask(new Query.ListNeglected(Cluster.server(2))));
        assertEquals(List.of(), members(1));
    }

    @Test
    void aReportFromBeforeAChangeOfTheSetIsIgnored() {
        List<InSyncMirror> listed = members(1);
        catalog.submit(
                Cluster.changeMembers(
                        new Command.RemoveMember(
                                row().id(),
                                1,
                                row().setVersion(),
                                members(2).getFirst().mirror())));
        catalog.submit(new Command.ReportRollback(Cluster.holder(1, 1), Cluster.device(1), listed));
        assertEquals(List.of(), row().rolledBack());
    }

    @Test
    void aProcessThatIsNotRegisteredCannotReport() {
        assertInstanceOf(
                Answer.Rejected.class,
                catalog.submit(
                        new Command.ReportRollback(
                                Cluster.holder(1, 99), Cluster.device(1), members(1))));
    }

    @Test
    void anOverrideIsRefusedWhileACurrentMirrorIsReachable() {
        MirrorId old = members(1).getFirst().mirror();
        report(1);
        assertInstanceOf(Answer.Rejected.class, override(old));
    }

    @Test
    void anOverrideGivesUpTheFlushedPositionAndLateReportsOfIt() {
        flush(1, 7);
        report(1);
        report(2);

        assertInstanceOf(Answer.Done.class, override(row().mirrors().getFirst()));
        flush(1, 8);

        assertEquals(List.of(row().mirrors().getFirst()), row().current());
        assertEquals(FlushedPosition.NONE, row().flushed());
    }

    @Test
    void listsTheMirrorsOfADeviceInPages() {
        Cluster.view(
                catalog.submit(
                        new Command.CreateVolume(
                                new UUID(1, 1),
                                "many",
                                1200L << 20,
                                1 << 20,
                                new VolumePolicy(2, 1))));
        Answer.InSyncMirrors first =
                (Answer.InSyncMirrors)
                        catalog.ask(new Query.ListInSyncMirrors(Cluster.device(1), 0));
        assertEquals(1, first.mirrors().size(), "the others were never served");
        assertNotEquals(0, first.next());
        assertEquals(
                new Answer.InSyncMirrors(List.of(), 0),
                catalog.ask(new Query.ListInSyncMirrors(Cluster.device(1), first.next())));
    }

    private void flush(long epoch, long seq) {
        catalog.submit(
                new Command.RecordFlushes(
                        List.of(
                                new ExtentFlush(
                                        row().id(), epoch, new FlushedPosition(epoch, seq)))));
    }

    private void report(int server) {
        assertInstanceOf(
                Answer.Done.class,
                catalog.submit(
                        new Command.ReportRollback(
                                Cluster.holder(server, 1),
                                Cluster.device(server),
                                members(server))));
    }

    private Answer override(MirrorId mirror) {
        return catalog.submit(
                new Command.OverrideInSync(
                        row().id(), row().setVersion(), mirror, "root", "restored", 1));
    }

    private List<InSyncMirror> members(int server) {
        return ((Answer.InSyncMirrors)
                        catalog.ask(new Query.ListInSyncMirrors(Cluster.device(server), 0)))
                .mirrors();
    }

    private ExtentRow row() {
        return catalog.tables().extents().get(created.extents().getFirst().id()).orElseThrow();
    }

    private VolumeRow volume() {
        return catalog.tables().volumes().get(created.volume().id()).orElseThrow();
    }
}
