package io.ashlar.dataplane.front;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.Allocation;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.ExportInfo;
import io.ashlar.dataplane.volume.HostPath;
import io.ashlar.dataplane.volume.Reply;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * An in-memory volume that checks the calling contract of {@link AttachedVolume}. Tests can control
 * its replies and failures.
 */
public final class MemoryVolume implements AttachedVolume {

    /** What tests steer, shared by all attachments of a volume. */
    public static final class Steering {
        /** Runs the replies; a test may keep or delay them. Called on the volume's loop. */
        public volatile Executor replies = Runnable::run;

        /** The next request fails so, once. */
        public final AtomicReference<ErrorCode> failure = new AtomicReference<>(ErrorCode.INVALID);

        public volatile boolean failing;

        /** Called on the volume's loop. */
        public volatile Runnable onDetach = () -> {};

        public final AtomicInteger attachments = new AtomicInteger();
        public final AtomicInteger flushes = new AtomicInteger();
        public final AtomicInteger fuas = new AtomicInteger();
        public final AtomicInteger requests = new AtomicInteger();
    }

    private final String name;
    private final MemoryDisk disk;
    private final Steering steering;
    private final EventLoop loop;
    private Runnable lost = () -> {};
    private Runnable look = () -> {};
    private Runnable writesWait = () -> {};
    private Consumer<Runnable> resendGate = Runnable::run;
    private Optional<HostPath> path = Optional.empty();
    private volatile boolean newPath;

    public MemoryVolume(String name, MemoryDisk disk, Steering steering, EventLoop loop) {
        this.name = name;
        this.disk = disk;
        this.steering = steering;
        this.loop = loop;
        steering.attachments.incrementAndGet();
    }

    @Override
    public ExportInfo info() {
        return new ExportInfo(name, disk.sizeBytes());
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public void read(long offset, int length, Reply<byte[]> reply) {
        bounded(length);
        request(offset, length, reply, () -> disk.read(offset, length));
    }

    @Override
    public void write(long offset, byte[] data, boolean fua, Reply<Done> reply) {
        bounded(data.length);
        change(offset, data.length, fua, reply, () -> disk.write(offset, data));
    }

    @Override
    public void zero(long offset, long length, boolean mayTrim, boolean fua, Reply<Done> reply) {
        change(offset, length, fua, reply, () -> disk.zero(offset, length, mayTrim));
    }

    @Override
    public void trim(long offset, long length, boolean fua, Reply<Done> reply) {
        change(offset, length, fua, reply, () -> disk.zero(offset, length, true));
    }

    @Override
    public void flush(Reply<Done> reply) {
        steering.flushes.incrementAndGet();
        request(0, 1, reply, () -> Done.DONE);
    }

    @Override
    public void allocation(long offset, long length, Reply<List<Allocation>> reply) {
        request(offset, length, reply, () -> disk.allocation(offset, length));
    }

    @Override
    public void arrive(HostPath arriving, Reply<Done> reply) {
        onLoop();
        path = Optional.of(arriving);
        newPath = arriving.isNew();
        AttachedVolume.super.arrive(arriving, reply);
    }

    public boolean arrivedOnNewPath() {
        return newPath;
    }

    /** Returns the path of a multipath host. */
    public HostPath path() {
        onLoop();
        return path.orElseThrow();
    }

    @Override
    public void onLost(Runnable action) {
        onLoop();
        lost = action;
    }

    @Override
    public void onRollCall(Runnable action) {
        onLoop();
        look = action;
    }

    @Override
    public void onWritesWait(Runnable action) {
        writesWait = action;
    }

    @Override
    public void onResend(Consumer<Runnable> gate) {
        resendGate = gate;
    }

    /** Tells the front end that writes wait for copies; from any thread. */
    public void makeWritesWait() {
        loop.execute(() -> writesWait.run());
    }

    /** Asks the front end to allow a resend; from any thread. */
    public void resend(Runnable resend) {
        loop.execute(() -> resendGate.accept(resend));
    }

    public void callRoll() {
        onLoop();
        look.run();
    }

    @Override
    public void detach() {
        onLoop();
        steering.attachments.decrementAndGet();
        steering.onDetach.run();
    }

    /** Loses the attachment; from any thread. */
    public void lose() {
        loop.execute(() -> lost.run());
    }

    private void change(long offset, long length, boolean fua, Reply<Done> reply, Runnable action) {
        if (fua) {
            steering.fuas.incrementAndGet();
        }
        request(
                offset,
                length,
                reply,
                () -> {
                    action.run();
                    return Done.DONE;
                });
    }

    private <T> void request(long offset, long length, Reply<T> reply, Supplier<T> action) {
        onLoop();
        if (offset < 0 || length < 1 || offset + length > disk.sizeBytes()) {
            throw new AssertionError("outside the volume: " + offset + " + " + length);
        }
        steering.requests.incrementAndGet();
        if (steering.failing) {
            steering.failing = false;
            ErrorCode code = steering.failure.get();
            steering.replies.execute(() -> reply.failed(code, "as the test wants it"));
            return;
        }
        T result = action.get();
        steering.replies.execute(() -> reply.done(result));
    }

    private static void bounded(long length) {
        if (length < 1 || length > MAX_REQUEST_BYTES) {
            throw new AssertionError("no length for a request: " + length);
        }
    }

    private void onLoop() {
        if (!loop.inEventLoop()) {
            throw new AssertionError("off the volume's loop: " + Thread.currentThread());
        }
    }
}
