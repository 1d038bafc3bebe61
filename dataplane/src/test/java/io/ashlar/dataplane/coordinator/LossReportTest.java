package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.Publications;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Only a client's flush reports lost writes (P5). The volume is a clone of an empty snapshot. */
final class LossReportTest implements BlockSource {

    private final CoordinatorFixture fixture = CoordinatorFixture.cloneAfterLoss(this);

    @Override
    public void read(long first, int count, Reply<Payload> reply) {
        reply.done(Payload.zeros(count));
    }

    @Override
    public void survey(long first, int count, Reply<byte[]> reply) {
        reply.done(new byte[count]);
    }

    /** Both mirrors answer every request, for a few rounds. */
    private void serve() {
        for (int round = 0; round < 8; round++) {
            fixture.pass(25);
            for (MirrorId mirror : List.of(A, B)) {
                fixture.taken(mirror).forEach(request -> answer(mirror, request));
            }
        }
    }

    private void answer(MirrorId mirror, MirrorRequest request) {
        switch (request) {
            case MirrorRequest.ListChanged list ->
                    fixture.reply(mirror, new MirrorReply.Changed(list.id(), new BlockSet()));
            case MirrorRequest.ListCuts list ->
                    fixture.reply(mirror, new MirrorReply.Cuts(list.id(), List.of(), 0));
            case MirrorRequest.Write write ->
                    fixture.reply(
                            mirror,
                            new MirrorReply.Written(write.record().position().seq(), 1L << 40));
            case MirrorRequest.Flush flush ->
                    fixture.reply(mirror, new MirrorReply.Flushed(flush.id()));
            default -> {}
        }
    }

    private boolean recordedAsReported() {
        fixture.pass(70_000);
        return fixture.proposals().stream().anyMatch(Command.RecordLossTold.class::isInstance);
    }

    @Test
    void aClientsFlushReportsTheLoss() {
        CoordinatorFixture.Outcome flush = fixture.flush();
        serve();

        assertEquals("done", flush.toString());
        assertTrue(recordedAsReported());
    }

    @Test
    void aFlushDoesNotEndTheReportsOfOtherPublications() {
        List<ExtentRow> rows = List.of(fixture.coordinator().status().getFirst().row());
        Publications two = Publications.NONE.with("a", false, true).with("b", false, true);
        LossReport report = new LossReport(fixture, two);
        report.begin(rows);
        report.flushed();
        fixture.pass(70_000);
        report.tick(() -> rows, 1);

        assertTrue(rows.getFirst().lossUntold());
        assertFalse(recordedAsReported());
    }

    @Test
    void theCopyOfTheOriginDoesNot() {
        AtomicBoolean copied = new AtomicBoolean();
        CopyBudget budget = new CopyBudget(1 << 30, fixture.now(), new ListPermits());
        new OriginCopy(
                        fixture.bytes(),
                        Blocks.SIZE,
                        budget,
                        FlattenPermit.UNMANAGED,
                        fixture::now,
                        () -> copied.set(true))
                .tick();
        serve();

        assertTrue(copied.get());
        assertFalse(recordedAsReported());
    }

    @Test
    void aSnapshotDoesNot() {
        fixture.plan(new SnapshotId(4));
        serve();

        assertInstanceOf(Command.SnapshotTaken.class, fixture.told().getFirst());
        assertFalse(recordedAsReported());
    }

    @Test
    void aWriteWithFuaDoesNot() {
        CoordinatorFixture.Outcome write = fixture.writeThrough(0);
        serve();

        assertEquals("done", write.toString());
        assertFalse(recordedAsReported());
    }
}
