package io.ashlar.dataplane.store.log.write;

import io.ashlar.common.metrics.Latency;
import io.ashlar.dataplane.store.StoreAnswer;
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
 * Implements group commit: one sync serves all waiting requests. It makes the log durable, and also
 * the device table and the checkpoint root if they have changed. At most one sync is in flight, and
 * the requests that arrive meanwhile share the next sync. Runs on the device thread; the I/O itself
 * is an {@link IoTask}.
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
    private int wantedVersion;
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

    /** Replies once the records appended so far and the current device table are durable. */
    public void await(Consumer<StoreAnswer> reply) {
        waiting.add(reply);
    }

    /**
     * Syncs any unsynced records. That writes a mark, so that the next latency probe has something
     * to sync.
     */
    public void syncSoon() {
        if (!running && waiting.isEmpty() && tail.number() - 1 > tail.durable()) {
            await(_ -> {});
        }
    }

    /** Fails the waiting requests, except those that the running sync covers. */
    public void fail(StoreAnswer.Failed failed) {
        waiting.forEach(reply -> reply.accept(failed));
        waiting.clear();
    }

    /** Makes the next sync write the device table. */
    public void tableChanged() {
        tableChanged = true;
    }

    /**
     * Makes the next sync raise the table's version, which must precede any record that needs it.
     */
    public void raiseVersion(int version) {
        wantedVersion = Math.max(wantedVersion, version);
        tableChanged = true;
    }

    /** Returns whether records are waiting for the table's new version. */
    public boolean raisesVersion() {
        return device.version < wantedVersion;
    }

    /**
     * Replaces the root once the records appended so far are durable, and calls {@code then}
     * afterwards.
     */
    void root(MapRoot newest, Runnable then) {
        root = Optional.of(new Root(newest.encode(device.version), device.version, then));
    }

    /** Returns the distribution of sync latencies. */
    public Latency.Counted syncs() {
        return syncs.counted();
    }

    /** Returns whether a request waits for a sync that could start now. */
    public boolean awaited() {
        return !running && !waiting.isEmpty();
    }

    public boolean running() {
        return running;
    }

    /**
     * Starts a sync if one is due. The log tail must be flushed.
     *
     * @param written the bytes written since the previous call
     */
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
                        Math.max(wantedVersion, device.version),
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
        private final long bytes;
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
            this.bytes = dirty;
            this.small = dirty <= SMALL_BYTES && table.isEmpty() && newRoot.isEmpty();
            this.table = table;
            this.version = version;
            this.newRoot = newRoot;
            this.waiters = waiters;
        }

        /**
         * Writes in an order that makes a crash safe at any point.
         *
         * <ol>
         *   <li>Sync the log.
         *   <li>Write the mark that shows how far the log is synced.
         *   <li>Replace the device table, which may refer to the log's content.
         *   <li>Replace the checkpoint root. It comes last, because it points into the log, and
         *       omits mirrors that the new table no longer has.
         * </ol>
         */
        @Override
        public void run() throws IOException {
            long start = System.nanoTime();
            write();
            syncs.took(System.nanoTime() - start);
            device.syncLatency.ended(bytes, start);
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
