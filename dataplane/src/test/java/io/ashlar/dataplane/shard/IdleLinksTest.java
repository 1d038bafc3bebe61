package io.ashlar.dataplane.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerTarget;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks when a shard closes its link to another server. */
@Timeout(60)
final class IdleLinksTest {

    private static final ServerId OTHER = OneMirrorVolume.OTHER;

    private final List<LinkHandler<ToPeer, FromPeer>> dials = new ArrayList<>();
    private int open;
    private final EventLoopGroup loops = Transport.best().loops(1);
    private final Shard shard =
            new Shard(
                    0,
                    loops.next(),
                    OneMirrorVolume.local(Timing.DEFAULT, MasterKeys.NONE),
                    new Devices(List.of()),
                    this::dial,
                    new GrantsLeases(),
                    (_, _) -> {});

    private Runnable dial(
            ServerId server, int index, EventLoop loop, LinkHandler<ToPeer, FromPeer> handler) {
        if (index == PeerTarget.PROBE) {
            return () -> {};
        }
        dials.add(handler);
        open++;
        return () -> open--;
    }

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private void onLoop(Runnable task) {
        shard.loop().submit(task).syncUninterruptibly();
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            shard.closeIdleLinks();
        }
    }

    @Test
    void closesAnUnusedLinkAndOpensItAgainOnDemand() {
        onLoop(() -> {
            shard.links().want(OTHER);
            check(2);
            assertEquals(1, open);
            shard.links().want(OTHER);
            check(2);
            assertEquals(1, open, "a use restarts the wait");
            check(1);
            assertEquals(0, open);
            assertEquals(Map.of(), shard.links().states());
            shard.links().want(OTHER);
            assertEquals(1, open);
            assertEquals(2, dials.size());
        });
    }

    @Test
    void keepsTheLinkOfAForwardingSession() {
        onLoop(() -> {
            shard.leases()
                    .forwarder()
                    .open(new VolumeId(2), "v", OTHER, Reply.of(_ -> {}, (_, _) -> {}));
            check(5);
            assertEquals(1, open);
            shard.linked(OTHER, false); // ends the session
            check(2);
            assertEquals(0, open);
        });
    }

    @Test
    void keepsTheLinkToAMirrorOfACoordinator() {
        onLoop(() -> shard.volume(view()).care());
        onLoop(() -> {
            check(5);
            assertEquals(1, open);
        });
    }

    private static VolumeView view() {
        return OneMirrorVolume.view(1, new VolumePolicy(1, 1), ServerState.ALIVE);
    }

    private static final class GrantsLeases extends SilentControlPlane {
        @Override
        public void acquire(VolumeId volume, Consumer<Answer> answer) {
            answer.accept(new Answer.LeaseGranted(1, view()));
        }
    }
}
