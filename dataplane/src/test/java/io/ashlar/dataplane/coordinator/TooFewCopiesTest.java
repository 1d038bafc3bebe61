package io.ashlar.dataplane.coordinator;

import static io.ashlar.dataplane.coordinator.CoordinatorFixture.A;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.B;
import static io.ashlar.dataplane.coordinator.CoordinatorFixture.only;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.ashlar.common.block.BlockSet;
import io.ashlar.common.block.Payload;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ExtentId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.LocationRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests a coordinator whose volume requires two copies. */
final class TooFewCopiesTest {

    private final CoordinatorFixture fixture = CoordinatorFixture.requiringTwoCopies();

    @Test
    void requestsInFlightWhenAMirrorDiesAreRefusedAndBlockNoRead() {
        CoordinatorFixture.Outcome write = fixture.clientWrite(0);
        fixture.written(A);
        CoordinatorFixture.Outcome flush = fixture.flush();
        fixture.reply(
                A, new MirrorReply.Flushed(only(fixture.taken(A), MirrorRequest.Flush.class).id()));

        fixture.linkBreaks(B);
        fixture.pass(500);

        assertEquals("READ_ONLY", write.toString());
        assertEquals("READ_ONLY", flush.toString());
        assertEquals("READ_ONLY", fixture.clientWrite(1).toString());
        assertEquals(List.of(), fixture.writesTo(A));
        List<Payload> read = fixture.read(0);
        fixture.reply(
                A,
                new MirrorReply.Blocks(
                        only(fixture.taken(A), MirrorRequest.Read.class).id(), Payload.zeros(1)));
        assertEquals(1, read.size());
    }

    @Test
    void aMirrorThatWritesWaitForRejoinsWithoutItsBackoff() {
        fixture.linkBreaks(B);
        fixture.pass(250);
        assertEquals("READ_ONLY", fixture.flush().toString());

        fixture.linkReturns(B);
        fixture.pass(25);
        fixture.startCopying(new BlockSet());
        fixture.reply(
                B, new MirrorReply.Flushed(only(fixture.taken(B), MirrorRequest.Flush.class).id()));
        fixture.reply(
                B,
                new MirrorReply.Ready(only(fixture.taken(B), MirrorRequest.JoinReady.class).id()));
        fixture.pass(25);

        CoordinatorFixture.Outcome write = fixture.clientWrite(0);
        fixture.written(A);
        fixture.written(B);
        assertEquals("done", write.toString());
    }

    @Test
    void twoMirrorsOnOneServerAreOneCopy() {
        ExtentId extent = new ExtentId(3);
        ServerId server = new ServerId("s");
        List<MirrorSession> sessions =
                Stream.of(A, B)
                        .map(mirror ->
                                new MirrorSession(
                                        new LocationRow(
                                                mirror,
                                                extent,
                                                server,
                                                new DeviceId(new UUID(9, mirror.value()))),
                                        true,
                                        true,
                                        0,
                                        0))
                        .toList();
        MinimumCopies copies = new MinimumCopies(2);
        VolumeId volume = new VolumeId(2);

        ExtentState state =
                new ExtentState(
                        new MirrorLabel(
                                TestValues.CLUSTER,
                                volume,
                                "v",
                                1 << 20,
                                extent,
                                0,
                                256,
                                Optional.empty(),
                                Optional.empty()),
                        1,
                        ExtentRow.born(extent, volume, 0, List.of(A, B)),
                        sessions,
                        new VolumePolicy(2, 1).withMinCopies(2),
                        copies,
                        Timing.DEFAULT,
                        fixture);

        assertEquals(2, state.row().inSync().size());
        assertFalse(copies.met());
    }
}
