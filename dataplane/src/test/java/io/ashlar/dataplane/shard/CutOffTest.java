package io.ashlar.dataplane.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.Await;
import io.ashlar.dataplane.TestValues;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.lease.ControlPlane;
import io.ashlar.dataplane.loop.Transport;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.net.PeerTarget;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeView;
import io.netty.channel.EventLoopGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks a server that reaches the metadata group, but none of a volume's mirrors. */
@Timeout(60)
final class CutOffTest implements ControlPlane {

    private static final Timing TIMING =
            Timing.of(
                    Duration.ofMillis(20),
                    Duration.ofMillis(8),
                    Duration.ofMillis(8),
                    Duration.ofMillis(100));

    @TempDir private static Path directory;

    private final MasterKeys keys =
            TestValues.masterKeys(directory.resolve("keys"), "01".repeat(32));
    private final List<Integer> dialled = new CopyOnWriteArrayList<>();
    private final EventLoopGroup loops = Transport.best().loops(1);
    private final Shard shard =
            new Shard(
                    0,
                    loops.next(),
                    OneMirrorVolume.local(TIMING, keys),
                    new Devices(List.of()),
                    (server, index, loop, handler) -> {
                        dialled.add(index);
                        return () -> {};
                    },
                    this,
                    (_, _) -> {});

    private long epoch;
    private long released;

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private VolumeView view(ServerState state) {
        return OneMirrorVolume.view(epoch, new VolumePolicy(1, 1), state);
    }

    /** What became of an attempt to attach. */
    private static final class Outcome implements Reply<Route> {

        private final List<ErrorCode> failures = new ArrayList<>();

        @Override
        public void done(Route route) {
            throw new AssertionError("served without a mirror");
        }

        @Override
        public void failed(ErrorCode code, String message) {
            failures.add(code);
        }
    }

    private void onLoop(Runnable task) {
        shard.loop().submit(task).syncUninterruptibly();
    }

    /** Reads the rows again until the lease was given back so often. */
    private void followPlansUntilReleased(ServerState state, long times) {
        while (released < times) {
            followPlans(state);
        }
    }

    private void followPlans(ServerState state) {
        onLoop(() -> shard.volume(view(state)).replanned(view(state)));
    }

    @Test
    void leavesTheVolumeToOthersForAWhile() {
        Outcome outcome = new Outcome();
        onLoop(() -> shard.volume(view(ServerState.ALIVE)).attach(outcome));
        followPlansUntilReleased(ServerState.ALIVE, 1);
        assertEquals(1, epoch);
        assertEquals(List.of(ErrorCode.HELD), outcome.failures);
        followPlansUntilReleased(ServerState.ALIVE, 2); // no client requested it
        assertEquals(2, epoch);
    }

    @Test
    void aServerWhoseLinkDoesNotComeUpIsProbed() {
        shard.start();
        onLoop(() -> shard.volume(view(ServerState.ALIVE)).attach(new Outcome()));
        Await.until(() -> dialled.size() > 1);
        assertEquals(List.of(0, PeerTarget.PROBE), dialled);
    }

    /** A volume without clients is not taken over again and again when that brings nothing. */
    @Test
    void caresLessOftenAfterItWasInVainAndAttachesAllTheSame() {
        onLoop(() -> shard.volume(view(ServerState.ALIVE)).care());
        followPlansUntilReleased(ServerState.ALIVE, 1);
        assertEquals(1, epoch);
        Outcome outcome = new Outcome();
        long start = System.nanoTime();
        while (System.nanoTime() - start < 10 * TIMING.term()) {
            onLoop(() -> shard.volume(view(ServerState.ALIVE)).care());
        }
        assertEquals(1, epoch);
        onLoop(() -> shard.volume(view(ServerState.ALIVE)).attach(outcome));
        assertEquals(2, epoch);
    }

    /** Another server had the lease meanwhile, and gave it back before it fenced anything (H32). */
    @Test
    void aReplacedCoordinatorThatIsToCareForItsVolumeStepsDown() {
        onLoop(() -> shard.volume(view(ServerState.EXPIRED)).attach(new Outcome()));
        onLoop(() -> epoch++);

        onLoop(() -> shard.volume(view(ServerState.EXPIRED)).care());

        Await.until(() -> shard.loop().submit(() -> released).syncUninterruptibly().getNow() == 1);
    }

    /** No other server could serve it either, and the mirror's server may return at any time. */
    @Test
    void keepsAVolumeWhoseServersAreAllGone() {
        Outcome outcome = new Outcome();
        onLoop(() -> shard.volume(view(ServerState.ALIVE)).attach(outcome));
        long start = System.nanoTime();
        while (System.nanoTime() - start < 10 * TIMING.term()) {
            followPlans(ServerState.EXPIRED);
        }
        assertEquals(0, released);
        assertEquals(List.of(), outcome.failures);
    }

    @Test
    void aTakeoverEndsWhenItsVolumeIsDeleted() {
        Outcome outcome = new Outcome();
        VolumeView view = view(ServerState.EXPIRED);
        onLoop(() -> shard.volume(view).attach(outcome));
        onLoop(() -> shard.leases().remove(view.volume().id()));

        assertEquals(List.of(ErrorCode.NOT_FOUND), outcome.failures);
        assertEquals(List.of(1L, 1L), List.of(epoch, released));
        onLoop(() -> assertEquals(List.of(), shard.leases().known()));
    }

    // ---- ControlPlane, as if its answers came at once ----

    @Override
    public void submit(Command command, Consumer<Answer> answer) {
        released++;
        answer.accept(new Answer.Done());
    }

    @Override
    public void propose(
            Command.MemberChange change,
            BiConsumer<Command.MemberChange, Answer.MemberResult> answer) {
        throw new AssertionError("nothing can be proposed without a mirror");
    }

    @Override
    public void advance(Command.AdvanceSnapshot step, Consumer<Answer> answer) {}

    @Override
    public void acquire(VolumeId volume, Consumer<Answer> answer) {
        epoch++;
        answer.accept(new Answer.LeaseGranted(epoch, view(ServerState.ALIVE)));
    }

    @Override
    public void read(VolumeId volume, Consumer<Optional<Optional<VolumeView>>> view) {
        view.accept(Optional.of(Optional.of(view(ServerState.EXPIRED))));
    }
}
