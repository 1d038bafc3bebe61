package io.ashlar.dataplane.lease;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.forward.Forwarder;
import io.ashlar.dataplane.forward.HostedSessions;
import io.ashlar.dataplane.message.FromMirror;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.VolumeView;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What all volumes of one loop share. Answers of the metadata group come as tasks of that loop,
 * never within the call that asks.
 *
 * @param receivers who takes the answers of each mirror that is coordinated here
 */
record LeaseContext(
        Local local,
        LeasePort port,
        ControlPlane control,
        Forwarder forwarder,
        HostedSessions hostedSessions,
        Map<MirrorId, Consumer<FromMirror>> receivers) {

    long now() {
        return port.now();
    }

    boolean isSelf(ServerId server) {
        return server.equals(local.server());
    }

    void after(Duration delay, Runnable task) {
        Future<?> _ = port.loop().schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Takes an answer on any thread, and brings it to the loop unless that has ended. */
    <T> Consumer<T> onLoop(Consumer<T> then) {
        return answer -> {
            try {
                port.loop().execute(() -> then.accept(answer));
            } catch (RejectedExecutionException e) {
                if (!port.loop().isShuttingDown()) {
                    throw e;
                }
            }
        };
    }

    /** Gives the lease of an epoch back. */
    void release(VolumeId volume, long epoch) {
        control.submit(releaseOf(volume, epoch), _ -> {});
    }

    /** The same; {@code then} runs when the metadata group has heard. */
    void release(VolumeId volume, long epoch, Runnable then) {
        control.submit(releaseOf(volume, epoch), onLoop(_ -> then.run()));
    }

    private Command releaseOf(VolumeId volume, long epoch) {
        return new Command.ReleaseLease(volume, new Holder(local.server(), local.nonce()), epoch);
    }

    /** The rows of a volume; empty if it is gone, or if the metadata group does not answer. */
    void read(VolumeId volume, Consumer<Optional<VolumeView>> then) {
        control.read(volume, onLoop(answer -> then.accept(answer.flatMap(view -> view))));
    }
}
