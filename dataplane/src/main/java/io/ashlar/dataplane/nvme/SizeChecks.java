package io.ashlar.dataplane.nvme;

import io.ashlar.dataplane.loop.Timeout;
import io.ashlar.dataplane.nvme.protocol.Status;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Makes sure that a path knows the volume's current size before it reports one. Linux gives a disk
 * the size that any path reported last, and stops using the paths that disagree. Runs on the
 * volume's loop.
 */
final class SizeChecks {

    private final EventLoop loop;
    private final NvmeLimits limits;
    private final Runnable askAgain;
    private final List<Consumer<Boolean>> waiting = new ArrayList<>();
    private final Timeout deadline = new Timeout();
    private final Timeout retry = new Timeout();
    private boolean accessible = true;

    /** Whether the host was refused, and has not been told to ask again. */
    private boolean refused;

    /** Creates an instance. {@code askAgain} tells a host that was refused to repeat its scan. */
    SizeChecks(EventLoop loop, NvmeLimits limits, Runnable askAgain) {
        this.loop = loop;
        this.limits = limits;
        this.askAgain = askAgain;
    }

    /**
     * Reads one byte, which is answered only on a current route, and passes to {@code reply}
     * whether that has happened. An error of the block itself is such an answer.
     */
    void check(Optional<AttachedVolume> volume, Consumer<Boolean> reply) {
        waiting.add(reply);
        if (volume.isEmpty()) {
            finish(reply, false);
            return;
        }
        if (!deadline.running()) {
            deadline.start(loop, limits.handshakeTime(), this::refuseAll);
        }
        volume.get()
                .read(
                        0,
                        1,
                        Reply.of(
                                _ -> finish(reply, true),
                                (code, _) ->
                                        finish(
                                                reply,
                                                !Status.ofFailedIo(code, /* read= */ true)
                                                        .isPathError())));
    }

    private void finish(Consumer<Boolean> reply, boolean current) {
        if (!waiting.remove(reply)) {
            return;
        }
        if (waiting.isEmpty()) {
            deadline.cancel();
        }
        reply.accept(current);
        if (!current) {
            refused = true;
            retry.start(loop, limits.noRouteTime(), this::announce);
        }
    }

    private void refuseAll() {
        List.copyOf(waiting).forEach(reply -> finish(reply, false));
    }

    private void announce() {
        if (refused && accessible) {
            refused = false;
            askAgain.run();
        }
    }

    /** Takes the state of the path. */
    void accessible(boolean now) {
        accessible = now;
        if (now) {
            announce();
        } else {
            refuseAll();
        }
    }

    void close() {
        accessible(false);
        retry.cancel();
    }
}
