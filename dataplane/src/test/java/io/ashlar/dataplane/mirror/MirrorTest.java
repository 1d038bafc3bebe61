package io.ashlar.dataplane.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.ashlar.common.block.BlockRange;
import io.ashlar.common.block.BlockSet;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.journal.Position;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.dataplane.message.MirrorReply;
import io.ashlar.dataplane.message.MirrorRequest;
import io.ashlar.dataplane.message.SessionNumber;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToMirror;
import io.ashlar.dataplane.store.Lineage;
import io.ashlar.dataplane.store.MirrorLabel;
import io.ashlar.dataplane.store.Roster;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.MirrorContent;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Tests two lease holders of one epoch. The metadata group normally prevents that, but cannot after
 * a majority of its peers is permanently lost.
 */
final class MirrorTest implements MirrorPort {

    private static final MirrorId ID = new MirrorId(1);
    private static final MirrorRequest.Fence FENCE =
            new MirrorRequest.Fence(
                    new DeviceId(new UUID(1, 1)), TestValues.label(new VolumeId(1), 1), true);

    private static final MirrorRequest MEMBER =
            new MirrorRequest.Member(new Roster(1, List.of(ID), List.of()));

    private static final long FIRST = sessionOf(0x1234_5678_9abc_def0L);
    private static final long SECOND = sessionOf(0x0bad_cafe_8765_4321L);

    private final Map<Long, MirrorReply> heard = new HashMap<>();
    private Optional<Lineage> stored = Optional.empty();
    private final Mirror mirror = Mirror.absent(ID, Timing.DEFAULT, this);

    private static long sessionOf(long nonce) {
        return SessionNumber.before(Optional.of(new Holder(new ServerId("s"), nonce))) + 1;
    }

    /** Returns the reply to a coordinator whose link id equals its session number. */
    private MirrorReply ask(long epoch, long conn, MirrorRequest request) {
        mirror.received(conn, new ToMirror(ID, epoch, conn, request));
        return Optional.ofNullable(heard.remove(conn)).orElseThrow();
    }

    @Test
    void anEpochStaysWithTheFirstLeaseHolder() {
        assertInstanceOf(MirrorReply.Fenced.class, ask(5, FIRST, FENCE));
        assertEquals(new MirrorReply.Refused(5), ask(5, SECOND, FENCE));
        assertInstanceOf(MirrorReply.Promised.class, ask(5, FIRST, new MirrorRequest.Ask(1, 0)));
        assertInstanceOf(MirrorReply.Fenced.class, ask(5, FIRST + 1, FENCE));
        assertEquals(new MirrorReply.Refused(5), ask(5, SECOND + 1, FENCE));
    }

    @Test
    void theSecondLeaseHolderIsAcceptedUnderTheNextEpoch() {
        assertInstanceOf(MirrorReply.Fenced.class, ask(5, FIRST, FENCE));
        assertInstanceOf(MirrorReply.Fenced.class, ask(6, SECOND, FENCE));
        assertEquals(new MirrorReply.Refused(6), ask(5, FIRST + 1, FENCE));
        assertEquals(new MirrorReply.Refused(6), ask(6, FIRST + 2, FENCE));
    }

    private Lineage storedAfterFence(long epoch, Lineage lineage, boolean member) {
        MirrorLabel label = FENCE.label().withLineage(Optional.of(lineage));
        MirrorRequest fence = new MirrorRequest.Fence(FENCE.device(), label, !member);
        mirror.received(FIRST, new ToMirror(ID, epoch, FIRST, fence));
        return stored.orElseThrow();
    }

    @Test
    void aLaggingMirrorOfACloneKeepsItsOriginUntilItIsAMember() {
        Lineage clone = new Lineage(2, 3, 1, Long.MAX_VALUE);
        assertEquals(clone, storedAfterFence(5, clone, false));
        assertEquals(clone, storedAfterFence(5, Lineage.NONE, false), "within the session");
        assertEquals(clone, storedAfterFence(6, Lineage.NONE, false), "in a new session");
        assertEquals(clone, storedAfterFence(7, Lineage.NONE, true), "it may be rolled back");
        send(7, MEMBER);
        assertEquals(Optional.of(Lineage.NONE), stored);
    }

    private void send(long epoch, MirrorRequest request) {
        mirror.received(FIRST, new ToMirror(ID, epoch, FIRST, request));
    }

    private void startResync(long epoch, int staleBlocks) {
        BlockSet stale = new BlockSet();
        if (staleBlocks > 0) {
            stale.add(new BlockRange(0, staleBlocks));
        }
        send(
                epoch,
                new MirrorRequest.StartResync(1, new Position(epoch, 9), stale, Optional.empty()));
    }

    @Test
    void aMirrorFromBeforeAFlattenInheritsUntilItIsResynced() {
        storedAfterFence(5, new Lineage(2, 3, 1, Long.MAX_VALUE), false);
        send(5, MEMBER);
        storedAfterFence(6, Lineage.NONE, false);
        startResync(6, 4);
        assertEquals(MirrorContent.INHERITING, mirror.content());

        startResync(6, 0);
        send(6, new MirrorRequest.JoinReady(2, 9));

        assertEquals(MirrorContent.COMPLETE, mirror.content());
    }

    @Test
    void aNewMirrorIsPartialUntilItsFirstCopyHasFinished() {
        assertEquals(MirrorContent.MISSING, mirror.content());
        send(5, FENCE);
        assertEquals(MirrorContent.PARTIAL, mirror.content());
        startResync(5, 4);
        assertEquals(MirrorContent.PARTIAL, mirror.content());
        startResync(5, 0);
        assertEquals(MirrorContent.COMPLETE, mirror.content());
    }

    @Test
    void aFormerMemberHasOlderContentInItsStaleBlocks() {
        send(5, FENCE);
        send(5, MEMBER);
        send(6, FENCE);
        startResync(6, 4);
        assertEquals(MirrorContent.COMPLETE, mirror.content());
    }

    @Override
    public long now() {
        return 0;
    }

    @Override
    public void say(long link, FromMirror reply) {
        heard.put(link, reply.reply());
    }

    @Override
    public void submit(StoreRequest request, Consumer<StoreAnswer> answer) {
        if (request instanceof StoreRequest.Create create) {
            stored = create.label().lineage();
        }
        answer.accept(new StoreAnswer.Done());
    }

    @Override
    public long roomBytes() {
        return 1 << 30;
    }

    @Override
    public void wakeAt(long nanos) {}
}
