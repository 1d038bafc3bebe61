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
 * The services that all volumes of one event loop share. Answers from the metadata group are
 * delivered as separate tasks on that loop, never from within the call that sent the request.
 *
 * @param receivers for each mirror of a volume that this server coordinates, the handler of that
 *     mirror's replies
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

    /** Wraps a callback so that it runs on the loop. It is dropped if the loop has shut down. */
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

    /** Releases the lease of an epoch. */
    void release(VolumeId volume, long epoch) {
        control.submit(releaseOf(volume, epoch), _ -> {});
    }

    /** Releases the lease, and runs {@code then} when the metadata group has answered. */
    void release(VolumeId volume, long epoch, Runnable then) {
        control.submit(releaseOf(volume, epoch), onLoop(_ -> then.run()));
    }

    private Command releaseOf(VolumeId volume, long epoch) {
        return new Command.ReleaseLease(volume, new Holder(local.server(), local.nonce()), epoch);
    }

    /** Reads a volume's rows; empty if it does not exist or the metadata group does not answer. */
    void read(VolumeId volume, Consumer<Optional<VolumeView>> then) {
        control.read(volume, onLoop(answer -> then.accept(answer.flatMap(view -> view))));
    }
}
