package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.createVolume;
import static io.ashlar.metadata.catalog.Cluster.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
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
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how the tables record flushed positions and rolled-back mirrors. */
final class RollbacksTest extends CatalogFixture {

    private VolumeId id;

    @BeforeEach
    void serve() {
        registerServers(2);
        id = addVolume("v", GIB, 2).volume().id();
        catalog.submit(acquireLease(id, 2));
        applied(new Command.Activate(row().id(), 1, 1, row().mirrors(), 1, false));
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

        assertEquals(new Lease(2, Optional.empty()), row(id).lease());
        Answer.Status status = status();
        assertEquals(
                List.of("volume 'v' has 1 of 2 mirrors; rolled back to an older state: server-1"),
                status.problems().stream().map(Problem::message).toList());
        assertEquals(
                new Answer.Volumes(List.of(row(id))),
                catalog.ask(new Query.ListNeglected(Cluster.server(2))));
        assertEquals(List.of(), members(1));
    }

    @Test
    void aReportFromBeforeAChangeOfTheSetIsIgnored() {
        List<InSyncMirror> listed = members(1);
        removeMember(members(2).getFirst().mirror());
        catalog.submit(new Command.ReportRollback(Cluster.holder(1, 1), Cluster.device(1), listed));
        assertEquals(List.of(), row().rolledBack());
    }

    @Test
    void aProcessThatIsNotRegisteredCannotReport() {
        rejected(new Command.ReportRollback(Cluster.holder(1, 99), Cluster.device(1), members(1)));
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
        view(catalog.submit(createVolume("many", 1200L << 20, 1 << 20, new VolumePolicy(2, 1))));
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
        done(
                new Command.ReportRollback(
                        Cluster.holder(server, 1), Cluster.device(server), members(server)));
    }

    private Answer override(MirrorId mirror) {
        return catalog.submit(
                new Command.OverrideInSync(
                        row().id(),
                        row().setVersion(),
                        mirror,
                        "root",
                        "restored",
                        1,
                        Command.OverrideInSync.Loss.FLUSHED_WRITES));
    }

    private List<InSyncMirror> members(int server) {
        return ((Answer.InSyncMirrors)
                        catalog.ask(new Query.ListInSyncMirrors(Cluster.device(server), 0)))
                .mirrors();
    }

    private ExtentRow row() {
        return firstExtent(id);
    }
}
