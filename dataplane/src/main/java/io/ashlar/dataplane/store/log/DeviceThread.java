package io.ashlar.dataplane.store.log;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.Lender;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.log.read.DiskReads;
import io.ashlar.dataplane.store.log.read.FastPathReads;
import io.ashlar.dataplane.store.log.state.PendingByMirror;
import io.ashlar.dataplane.store.log.task.Inbox;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a device: one that owns its state, one that syncs, a few that read. Short reads
 * pass them by where they can ({@link FastPathReads}). The owner takes all that waits, at most a
 * bound, does it, and flushes once: the more comes in, the more shares a write. While it sleeps, a
 * {@link Lender} may take a light turn in its place.
 */
final class DeviceThread implements IoTaskRunner, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(DeviceThread.class);
    private static final int BATCH = 256;
    private static final long TICK_NANOS = 1_000_000_000;
    private static final long POLL_NANOS = 20_000_000;

    /** Longer than a read from the page cache, shorter than one from any disk. */
    private static final long QUICK_READ_NANOS = 12_000;

    /** Longer than a few blocks take to reach the page cache. */
    private static final long QUICK_WRITE_NANOS = 250_000;

    /** What each block may take beyond that. */
    private static final long BLOCK_NANOS = 3_000;

    /** So long may other requests wait for a sync that another one asked for. */
    private static final long QUICK_SYNC_NANOS = 1_000_000;

    /** Something to be done on the device's thread. */
    private interface Task {
        void run();
    }

    private static final Task NOTHING = () -> {};

    private final Inbox<Task> tasks = new Inbox<>();
    private final Object gate = new Object();
    private final List<Task> batch = new ArrayList<>(BATCH);
    private final MovingAverage readLatency = new MovingAverage();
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

    /** Who holds it owns the device's state. */
    private final ReentrantLock owner = new ReentrantLock();

    /** A hint: a lost update among threads has one turn taken by the wrong one. */
    private volatile BatchLoad load = BatchLoad.NONE;

    private boolean ownerHasTime;

    /** Begins to run a device that was just opened. */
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

    /** The thread may sleep on until {@link #wake}. */
    void submit(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply) {
        if (request instanceof StoreRequest.Read read && fastPath.take(mirror, read, reply)) {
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

    /** The same reply, run by {@code at} together with others. */
    Consumer<StoreAnswer> deliverOn(Executor at, Consumer<StoreAnswer> reply) {
        return answer -> {
            completions.add(at, () -> reply.accept(answer));
            if (answer instanceof StoreAnswer.Failed && owner.isHeldByCurrentThread()) {
                completions.deliver(); // the disk may hang while its failure is noted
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

    void use(Consumer<DeviceUse> reply) {
        synchronized (gate) {
            if (accepting) {
                tasks.add(() -> reply.accept(core.use()));
            }
        }
    }

    /** As {@link #wake}, but the lender takes a turn that is going to be short. */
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
                tasks.enqueue(NOTHING); // the device's thread goes on with it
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

    /** False once the device is closed, and nothing is left to do. */
    private boolean ownTurn() {
        awaitWork();
        turn(/* hasTime= */ true, this::tick);
        return !closing || tasksInFlight > 0 || fastPath.busy() || core.busy() || !tasks.isEmpty();
    }

    private void awaitWork() {
        if (core.busy() || !tasks.isEmpty()) {
            return;
        }
        // Reads that end wake nobody: what they leave to do has time.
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
            // A sync on the spot is short: one packet then says that it is written and durable.
            if (!core.awaitsSync() || !syncsInline()) {
                execute(completions::deliver);
            }
            execute(core::runBackgroundStep);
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

    /** If an invariant breaks nothing here is to be trusted any more, and nobody waits for it. */
    private void execute(Task task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            core.fail(e);
        }
    }

    private void beginClosing() {
        fastPath.awaitLast();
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

    /** Done on the spot if it is quick or nothing waits behind it: handing it over costs more. */
    @Override
    public void read(IoTask ioTask) {
        tasksInFlight++;
        if (readLatency.isBelow(QUICK_READ_NANOS) || (batch.size() == 1 && tasks.isEmpty())) {
            execute(ioTask, readLatency).run();
        } else {
            reads.execute(() -> tasks.enqueue(execute(ioTask, readLatency)));
        }
    }

    @Override
    public void background(IoTask ioTask) {
        tasksInFlight++;
        reads.execute(() -> tasks.add(execute(ioTask, new MovingAverage())));
    }

    /**
     * Done on the spot if it is small, nothing waits behind it, and such are quick on this disk.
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

    /** Runs it and returns what is then to be done on the device's thread. */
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

    /** Returns when everything submitted before is answered and the device is closed. */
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
