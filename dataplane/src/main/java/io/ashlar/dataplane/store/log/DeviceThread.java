package io.ashlar.dataplane.store.log;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.Lender;
import io.ashlar.dataplane.store.ReadLoop;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.read.DiskReads;
import io.ashlar.dataplane.store.log.read.FastPathReads;
import io.ashlar.dataplane.store.log.state.PendingByMirror;
import io.ashlar.dataplane.store.log.task.Inbox;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.MirrorSpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the threads that run a {@link DeviceCore}: the device thread, which owns the device's
 * state, a sync thread, and a pool of read threads. Short reads bypass these threads if possible
 * ({@link FastPathReads}).
 *
 * <p>The device thread works in turns. In each turn it takes a bounded batch of requests, processes
 * them and writes the log once, so writes are coalesced under load. While the device thread is
 * idle, a submitting event loop may run a short turn itself (see {@link Lender}). Elsewhere in the
 * store, "device thread" therefore means whichever thread runs the current turn.
 */
final class DeviceThread implements IoTaskRunner, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DeviceThread.class);
    private static final int BATCH = 256;
    private static final long TICK_NANOS = 1_000_000_000;
    private static final long POLL_NANOS = 20_000_000;

    /** An upper bound for writing a few blocks to the page cache. */
    private static final long QUICK_WRITE_NANOS = 250_000;

    /** The additional time allowed per block. */
    private static final long BLOCK_NANOS = 3_000;

    /**
     * Syncs may run inline, where they block other requests, only if their average duration is
     * below this limit.
     */
    private static final long QUICK_SYNC_NANOS = 1_000_000;

    /** Work for the device thread. */
    private interface Task {
        void run();
    }

    private static final Task NOTHING = () -> {};

    private final Inbox<Task> tasks = new Inbox<>();
    private final Object gate = new Object();
    private final List<Task> batch = new ArrayList<>(BATCH);
    private final MovingAverage writeLatency = new MovingAverage();
    private final MovingAverage syncLatency = new MovingAverage();
    private final ExecutorService syncs;
    private final ExecutorService reads;
    private final String name;
    private long tickedAt = System.nanoTime();
    private int tasksInFlight;
    private boolean closing;
    private boolean accepting = true;
    private final DeviceCore core;
    private final DiskReads disk;
    private final FastPathReads fastPath;
    private final PendingByMirror pendingByMirror;
    private final Thread thread;
    private final Completions completions = new Completions();

    /** The thread that holds this lock owns the device's state. */
    private final ReentrantLock owner = new ReentrantLock();

    /**
     * A summary of the queued requests. It is only a hint, so updates may race: after a lost
     * update, one turn may run on the less suitable thread.
     */
    private volatile BatchLoad load = BatchLoad.NONE;

    private boolean ownerHasTime;

    /** Creates the threads for a recovered device, without starting them. */
    DeviceThread(Recovery.Opened opened, DeviceEnvironment environment, LogOptions options) {
        String device = opened.device().superblock.device().toString();
        this.name = "device-" + device.substring(0, 8);
        this.syncs =
                Executors.newSingleThreadExecutor(
                        Thread.ofPlatform().name(name + "-sync").factory());
        this.reads =
                Executors.newFixedThreadPool(
                        options.readThreads(),
                        Thread.ofPlatform().name(name + "-read-", 0).factory());
        this.core = new DeviceCore(opened, environment, options, this);
        this.pendingByMirror = opened.device().pendingByMirror;
        this.disk = new DiskReads(name + "-disk", options.readThreads());
        this.fastPath = core.fastPathReads(disk, this::queue);
        this.thread = Thread.ofPlatform().name(name).unstarted(this::run);
    }

    void start() {
        disk.start();
        thread.start();
    }

    DeviceCore core() {
        return core;
    }

    /** Enqueues a request. The device thread may stay parked until {@link #wake}. */
    void submit(
            MirrorId mirror,
            StoreRequest request,
            Consumer<StoreAnswer> reply,
            @Nullable ReadLoop loop) {
        if (fastPath.take(mirror, request, reply, loop)) {
            return;
        }
        synchronized (gate) {
            if (accepting) {
                Consumer<StoreAnswer> counted = pendingByMirror.counted(mirror, request, reply);
                enqueue(mirror, request, counted);
                return;
            }
        }
        reply.accept(new StoreAnswer.Failed(ErrorCode.IO, name + " is closed"));
    }

    /** Wraps a reply so that it runs on {@code at}, batched with other replies. */
    Consumer<StoreAnswer> deliverOn(Executor at, Consumer<StoreAnswer> reply) {
        return answer -> {
            completions.add(at, () -> reply.accept(answer));
            if (answer instanceof StoreAnswer.Failed && owner.isHeldByCurrentThread()) {
                completions.deliver(); // now: recording the failure may hang on the disk
            }
        };
    }

    void wake() {
        if (!tasks.isEmpty()) {
            tasks.wake();
        }
    }

    private void queue(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply) {
        enqueue(mirror, request, reply);
        tasks.wake();
    }

    private void enqueue(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply) {
        tasks.enqueue(() -> core.submit(mirror, request, reply));
        load = load.and(request);
    }

    void mirrors(Consumer<List<StoredMirror>> reply) {
        synchronized (gate) {
            if (accepting) {
                tasks.add(() -> reply.accept(core.mirrors()));
            }
        }
    }

    void nextToScrub(long mirror, int page, Consumer<Optional<ScrubPage>> reply) {
        synchronized (gate) {
            if (accepting) {
                tasks.add(() -> reply.accept(core.nextToScrub(mirror, page)));
            }
        }
    }

    void mirrorSizes(Consumer<Map<MirrorId, Long>> reply) {
        synchronized (gate) {
            if (accepting) {
                tasks.add(() -> reply.accept(core.mirrorSizes()));
            }
        }
    }

    void knownDamage(Consumer<List<DamagedPage>> reply) {
        synchronized (gate) {
            if (accepting) {
                tasks.add(() -> reply.accept(core.knownDamage()));
            }
        }
    }

    void countSpace(Consumer<Optional<List<MirrorSpace>>> reply) {
        synchronized (gate) {
            if (accepting) {
                tasks.add(() -> reply.accept(core.countSpace()));
            }
        }
    }

    void reserve(List<MirrorReservation> reservations) {
        synchronized (gate) {
            if (accepting) {
                tasks.add(() -> core.admission().reserve(reservations));
            }
        }
    }

    void probe() {
        synchronized (gate) {
            if (accepting) {
                tasks.add(core::probe);
            }
        }
    }

    void use(Consumer<DeviceUse> reply) {
        synchronized (gate) {
            if (accepting) {
                tasks.add(() -> core.use(reply));
            }
        }
    }

    /**
     * Like {@link #wake}, but processes the queued requests on the caller's thread if they are
     * expected to be quick.
     */
    void borrowOrWake(Lender lender) {
        if (tasks.isEmpty()) {
            return;
        }
        BatchLoad next = load;
        boolean hasTime = lender.hasTime();
        boolean isShort =
                next.isLight()
                        && writeLatency.isBelow(QUICK_WRITE_NANOS)
                        && (!next.syncs() || (hasTime && syncLatency.isBelow(QUICK_SYNC_NANOS)));
        if (!isShort || !tasks.isConsumerParked() || !lender.lend(() -> borrowedTurn(hasTime))) {
            wake();
        }
    }

    private void borrowedTurn(boolean hasTime) {
        if (!load.isLight() || !owner.tryLock()) {
            wake();
            return;
        }
        try {
            if (!closing && core.isIdle()) {
                turn(hasTime, NOTHING);
            }
            if (closing || core.busy()) {
                tasks.enqueue(NOTHING); // the device thread continues the work
            }
        } finally {
            owner.unlock();
            wake();
        }
    }

    private void run() {
        owner.lock();
        try {
            while (ownTurn()) {}
            end();
        } finally {
            owner.unlock();
        }
    }

    /** Runs one turn. Returns false once the device is closing and no work remains. */
    private boolean ownTurn() {
        awaitWork();
        turn(/* hasTime= */ true, this::tick);
        return !closing || tasksInFlight > 0 || fastPath.busy() || core.busy() || !tasks.isEmpty();
    }

    private void awaitWork() {
        if (core.busy() || !tasks.isEmpty()) {
            return;
        }
        // Completed reads do not wake this thread, because their cleanup is not urgent.
        long nanos = tasksInFlight > 0 || closing ? POLL_NANOS : TICK_NANOS;
        owner.unlock();
        try {
            tasks.await(nanos);
        } finally {
            owner.lock();
        }
    }

    private void tick() {
        long now = System.nanoTime();
        if (now - tickedAt >= TICK_NANOS && !closing) {
            tickedAt = now;
            core.tick();
        }
    }

    private void turn(boolean hasTime, Task afterRequests) {
        ownerHasTime = hasTime;
        try {
            write(afterRequests);
            // If a short inline sync follows, hold back the replies. One packet then acknowledges
            // both the write and the flush.
            if (!core.awaitsSync() || !syncsInline()) {
                execute(completions::deliver);
            }
            execute(() -> core.runBackgroundStep(Thread.currentThread().equals(thread)));
        } finally {
            batch.clear();
            execute(completions::deliver);
        }
    }

    private void write(Task afterRequests) {
        BatchLoad taken = load;
        load = BatchLoad.NONE;
        long start = System.nanoTime();
        tasks.drainTo(batch, BATCH);
        batch.forEach(this::execute);
        execute(afterRequests);
        completions.gather();
        execute(core::flush);
        if (taken.isLight() && taken.blocks() > 0) {
            writeLatency.add(Math.max(0, System.nanoTime() - start - taken.blocks() * BLOCK_NANOS));
        }
    }

    /** Fails the device if a task throws: its state is then unreliable, and no request may hang. */
    private void execute(Task task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            core.fail(e);
        }
    }

    private void beginClosing() {
        fastPath.awaitLast();
        core.stopRewriting();
        closing = true;
    }

    private void end() {
        syncs.shutdown();
        reads.shutdown();
        fastPath.close();
        try {
            core.close();
        } catch (IOException e) {
            LOG.error("device {} was not closed cleanly", core.superblock().device(), e);
        }
    }

    @Override
    public void read(IoTask ioTask) {
        tasksInFlight++;
        reads.execute(() -> tasks.enqueue(execute(ioTask, new MovingAverage())));
    }

    @Override
    public void shortRead(IoTask ioTask) {
        tasksInFlight++;
        disk.add(new ShortRead(ioTask));
    }

    /** An I/O task that {@link DiskReads} runs. */
    private final class ShortRead implements DiskReads.Read {

        private final IoTask ioTask;
        private @Nullable Task completion;

        ShortRead(IoTask ioTask) {
            this.ioTask = ioTask;
        }

        @Override
        public boolean begin() {
            return ioTask.begin();
        }

        @Override
        public void finish() {
            completion = execute(ioTask, new MovingAverage());
        }

        @Override
        public void answer() {
            tasks.add(completion != null ? completion : execute(ioTask, new MovingAverage()));
        }
    }

    @Override
    public void background(IoTask ioTask) {
        tasksInFlight++;
        reads.execute(() -> tasks.add(execute(ioTask, new MovingAverage())));
    }

    /**
     * Runs the sync inline if it is small, nothing else waits, and small syncs are fast on this
     * disk.
     */
    @Override
    public void sync(IoTask ioTask) {
        tasksInFlight++;
        if (ioTask.small() && syncsInline()) {
            execute(ioTask, syncLatency).run();
        } else {
            MovingAverage latency = ioTask.small() ? syncLatency : new MovingAverage();
            syncs.execute(() -> tasks.add(execute(ioTask, latency)));
        }
    }

    private boolean syncsInline() {
        return ownerHasTime && tasks.isEmpty() && syncLatency.isBelow(QUICK_SYNC_NANOS);
    }

    /** Runs an I/O task, and returns its completion for the device thread. */
    private Task execute(IoTask ioTask, MovingAverage latency) {
        long start = System.nanoTime();
        try {
            ioTask.run();
        } catch (IOException | RuntimeException | Error e) {
            return () -> {
                tasksInFlight--;
                core.endWithError(ioTask, e);
            };
        }
        latency.add(System.nanoTime() - start);
        return () -> {
            tasksInFlight--;
            core.end(ioTask);
        };
    }

    /** Blocks until all submitted requests are answered and the device is closed. */
    @Override
    public void close() {
        synchronized (gate) {
            if (accepting) {
                accepting = false;
                fastPath.refuse();
                tasks.add(this::beginClosing);
            }
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
