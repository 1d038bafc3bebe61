package io.ashlar.dataplane.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.message.Timing;
import io.ashlar.dataplane.volume.Reply;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumePolicy;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks how long an attach waits for a lease. The event loop's clock is simulated. */
final class SlowLeaderTest extends SilentControlPlane {

    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final List<String> failures = new ArrayList<>();
    private Optional<Answer> answer = Optional.empty();

    @Override
    public void acquire(VolumeId volume, Consumer<Answer> reply) {
        answer.ifPresent(reply);
    }

    private int secondsUntilAnAttachFails() {
        clock.freezeTime();
        Shard shard =
                new Shard(
                        0,
                        clock.eventLoop(),
                        OneMirrorVolume.local(Timing.DEFAULT, MasterKeys.NONE),
                        new Devices(List.of()),
                        (_, _, _, _) -> () -> {},
                        this,
                        (_, _) -> {});
        shard.leases()
                .attach(
                        OneMirrorVolume.view(1, new VolumePolicy(1, 1), ServerState.ALIVE),
                        0,
                        Reply.of(
                                _ -> failures.add("attached"),
                                (code, _) -> failures.add(code.name())));
        int seconds = 0;
        while (failures.isEmpty() && seconds < 600) {
            clock.runPendingTasks();
            clock.advanceTimeBy(1, TimeUnit.SECONDS);
            clock.runPendingTasks();
            seconds++;
        }
        return seconds;
    }

    @Test
    void anAttachWaitsAMinuteForALeaderThatDoesNotAnswer() {
        assertEquals(60, secondsUntilAnAttachFails());
        assertEquals(List.of("UNAVAILABLE"), failures);
    }

    @Test
    void itDoesNotWaitThatLongForALeaseThatIsRefused() {
        answer = Optional.of(new Answer.Rejected(ErrorCode.HELD, "another server holds it"));

        assertEquals(8, secondsUntilAnAttachFails());
    }
}
