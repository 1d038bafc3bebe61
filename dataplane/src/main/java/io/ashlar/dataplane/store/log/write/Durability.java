package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.metrics.Latency;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.format.MapRoot;
import io.ashlar.dataplane.store.log.format.SyncedMark;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Syncs: of the log for all who wait for it at once, and of the device's table when it changed. One
 * is under way at most; who comes meanwhile shares the next.
 */
public final class Durability {

    private static final long SMALL_BYTES = 256 << 10;

    private final Device device;
    private final LogTail tail;
    private final IoTaskRunner ioTasks;
    private final long dirtyBytes;

    private List<Consumer<StoreAnswer>> waiting = new ArrayList<>();
    private Optional<Root> root = Optional.empty();
    private boolean tableChanged;
    private boolean snapshots;
    private final Latency syncs = new Latency();
    private boolean running;
    private long dirty;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Root(byte[] bytes, int version, Runnable then) {}

    public Durability(Device device, LogTail tail, IoTaskRunner ioTasks, long dirtyBytes) {
        this.device = device;
        this.tail = tail;
        this.ioTasks = ioTasks;
        this.dirtyBytes = dirtyBytes;
    }

    /** Answers when all that is appended now, and the table as it is now, is durable. */
    public void await(Consumer<StoreAnswer> reply) {
        waiting.add(reply);
    }

    /** Answers all that wait, but for those whose sync is under way. */
    public void fail(StoreAnswer.Failed failed) {
        waiting.forEach(reply -> reply.accept(failed));
        waiting.clear();
    }

    /** The table in memory differs from the one on disk. */
    public void tableChanged() {
        tableChanged = true;
    }

    /** The device is to take records of snapshots: the table has to say so first. */
    public void expectSnapshots() {
        snapshots = true;
        tableChanged = true;
    }

    /** Whether records of snapshots wait for the table. */
    public boolean expectsSnapshots() {
        return snapshots && device.version < DeviceTable.SNAPSHOTS;
    }

    /** Replaces the root once the log is durable as it is now; then calls {@code then}. */
    void root(MapRoot newest, Runnable then) {
        root = Optional.of(new Root(newest.encode(device.version), device.version, then));
    }

    /** How long each sync took. */
    public Latency.Counted syncs() {
        return syncs.counted();
    }

    /** Whether somebody waits for one that could begin now. */
    public boolean awaited() {
        return !running && !waiting.isEmpty();
    }

    public boolean running() {
        return running;
    }

    /** Begins a sync if one is due; the tail has been flushed, {@code written} bytes of late. */
    public void start(long written) throws IOException {
        dirty += written;
        boolean requested = !waiting.isEmpty() || tableChanged || root.isPresent();
        if (running || (!requested && dirty < dirtyBytes)) {
            return;
        }
        tail.prepare(dirty);
        running = true;
        SyncTask task =
                new SyncTask(
                        tail.number() - 1,
                        tableChanged
                                ? Optional.of(device.table(false, false, 0).encode())
                                : Optional.empty(),
                        snapshots ? DeviceTable.SNAPSHOTS : device.version,
                        root,
                        waiting);
        dirty = 0;
        root = Optional.empty();
        waiting = new ArrayList<>();
        tableChanged = false;
        ioTasks.sync(task);
    }

    private final class SyncTask implements IoTask {

        private final long through;
        private final Optional<byte[]> table;
        private final int version;
        private final boolean logChanged;
        private final boolean small;
        private final Optional<Root> newRoot;
        private final List<Consumer<StoreAnswer>> waiters;

        SyncTask(
                long through,
                Optional<byte[]> table,
                int version,
                Optional<Root> newRoot,
                List<Consumer<StoreAnswer>> waiters) {
            this.through = through;
            this.logChanged = through > tail.durable();
            this.small = dirty <= SMALL_BYTES && table.isEmpty() && newRoot.isEmpty();
            this.table = table;
            this.version = version;
            this.newRoot = newRoot;
            this.waiters = waiters;
        }

        /**
         * Crash order: 1. the log; 2. the mark that says so; 3. the table, which may speak of what
         * the log holds; 4. the root, which names parts of indexes in the log, and leaves out
         * mirrors that the table no longer has.
         */
        @Override
        public void run() throws IOException {
            long start = System.nanoTime();
            write();
            syncs.took(System.nanoTime() - start);
        }

        @Override
        public boolean small() {
            return small;
        }

        private void write() throws IOException {
            if (logChanged) {
                long length = device.log.size();
                device.log.sync();
                new SyncedMark(through, length).write(device.mark);
            }
            if (table.isPresent()) {
                device.table.replace(table.get(), version);
            }
            if (newRoot.isPresent()) {
                device.root.replace(newRoot.get().bytes, newRoot.get().version);
            }
        }

        @Override
        public void done() {
            running = false;
            tail.durable(through);
            device.version = table.isPresent() ? version : device.version;
            newRoot.ifPresent(r -> r.then.run());
            waiters.forEach(reply -> reply.accept(new StoreAnswer.Done()));
        }

        @Override
        public void failed(StoreAnswer.Failed failed) {
            running = false;
            waiters.forEach(reply -> reply.accept(failed));
        }
    }
}
