package io.ashlar.dataplane.store.log;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.PrivateFiles;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.DeviceStore;
import io.ashlar.dataplane.store.Lender;
import io.ashlar.dataplane.store.ReadLoop;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.file.DirectoryFiles;
import io.ashlar.dataplane.store.log.state.MapMemory;
import io.ashlar.metadata.model.DamagedPage;
import io.ashlar.metadata.model.MirrorReservation;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.SpaceDemand;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;

/**
 * The log-structured {@link DeviceStore}, in a directory that {@link DeviceFormat} has formatted.
 */
public final class LogStore implements DeviceStore {

    private final AtomicLong copiedPages = new AtomicLong();

    private final DeviceThread thread;
    private volatile Optional<FileStore> fileSystem = Optional.empty();

    private LogStore(DeviceThread thread) {
        this.thread = thread;
    }

    /**
     * Opens and recovers the device in {@code directory}, and locks it until {@link #close}.
     *
     * @throws StorageException NOT_FOUND if there is no device, IN_USE if it is open, WRONG_CLUSTER
     *     or WRONG_VERSION if it is incompatible, CORRUPT if a file is missing, truncated or
     *     unusable, IO if the disk fails; the message gives the cause and the remedy, and a refused
     *     device is unchanged
     */
    public static LogStore open(Path directory, ClusterId cluster, LogOptions options) {
        return open(directory, cluster, options, new MapMemory());
    }

    static LogStore open(
            Path directory, ClusterId cluster, LogOptions options, MapMemory mapMemory) {
        try {
            DirectoryFiles files = DirectoryFiles.hold(directory);
            try {
                LogStore store =
                        open(files, cluster, DeviceEnvironment.of(directory, mapMemory), options);
                PrivateFiles.closeDirectory(directory, _ -> true);
                store.fileSystem = FileSystemShare.find(directory);
                return store;
            } catch (IOException | RuntimeException e) {
                files.close();
                throw e;
            }
        } catch (IOException e) {
            throw StorageException.io("device " + directory + " cannot be opened", e);
        }
    }

    static LogStore open(
            DeviceFiles files, ClusterId cluster, DeviceEnvironment environment, LogOptions options)
            throws IOException {
        Recovery.Opened opened = Recovery.open(files, cluster, environment, options);
        try {
            DeviceThread thread = new DeviceThread(opened, environment, options);
            LogStore store = new LogStore(thread);
            thread.start();
            return store;
        } catch (RuntimeException | Error e) {
            opened.device().cache.close();
            throw e;
        }
    }

    @Override
    public DeviceId device() {
        return thread.core().superblock().device();
    }

    @Override
    public long capacityBytes() {
        return thread.core().superblock().capacity();
    }

    @Override
    public long roomBytes() {
        return thread.core().availableBytes();
    }

    @Override
    public long roomBytes(MirrorId mirror) {
        return thread.core().failure().isPresent()
                ? Long.MAX_VALUE
                : thread.core().admission().roomBytes(mirror);
    }

    /** Replaces the reservations of rewrites on this device, in the background. Thread-safe. */
    public void reserve(List<MirrorReservation> reservations) {
        thread.reserve(reservations);
    }

    /**
     * Sets the test for the volumes to compress. It runs on the device thread, and must not block.
     * Thread-safe.
     */
    public void compress(Predicate<VolumeId> volumes) {
        thread.core().compressor().select(volumes);
    }

    /**
     * Returns whether the used space is about to shrink, because much data is being compressed.
     * Thread-safe.
     */
    public boolean compressing() {
        return thread.core().failure().isEmpty() && thread.core().compressor().catchingUp();
    }

    /**
     * Sets the test for whether the device may use a format that the previous release cannot open.
     * It runs on the device thread, and must not block. Thread-safe.
     */
    public void finalizedWhen(BooleanSupplier test) {
        thread.core().finalizedWhen(test);
    }

    /** Selects the returning mirrors that may use the clients' headroom. Thread-safe. */
    public void exempt(Predicate<MirrorId> awaited) {
        thread.core().admission().exempt(awaited);
    }

    /**
     * Returns whether files other than the server's devices limit this one's free space.
     * Thread-safe.
     */
    public boolean isLimitedByOtherFiles(List<LogStore> devices) {
        return thread.core().admission().isFileSystemFull()
                && !share().isOvercommitted(devices.stream().map(LogStore::share).toList());
    }

    private FileSystemShare share() {
        return new FileSystemShare(
                fileSystem, capacityBytes(), thread.core().reservation().allocatedBytes());
    }

    /** Returns whether a resync waits for space, or behind other resyncs. Thread-safe. */
    public boolean delaysResyncs() {
        return thread.core().staleLists().refusing() || !refusedCopies().isEmpty();
    }

    /** Returns the mirrors whose resync waits for space. Thread-safe. */
    public List<SpaceDemand.RefusedCopy> refusedCopies() {
        return thread.core().admission().refusedCopies();
    }

    @Override
    public List<StoredMirror> recovered() {
        return thread.core().recovered();
    }

    /**
     * Reports the current mirrors on the device thread. There is no reply if the device is closed.
     */
    public void mirrors(Consumer<List<StoredMirror>> reply) {
        thread.mirrors(reply);
    }

    /**
     * Reports the first page at or after a position that has something to verify, on the device
     * thread; nothing after the last, or if the device has failed. There is no reply if the device
     * is closed.
     */
    public void nextToScrub(long mirror, int page, Consumer<Optional<ScrubPage>> reply) {
        thread.nextToScrub(mirror, page, reply);
    }

    /**
     * Reports the current usage on the device thread. There is no reply if the device is closed.
     */
    public void use(Consumer<DeviceUse> reply) {
        thread.use(reply);
    }

    /**
     * Reports the live bytes of each mirror on the device thread. There is no reply if the device
     * is closed.
     */
    public void mirrorSizes(Consumer<Map<MirrorId, Long>> reply) {
        thread.mirrorSizes(reply);
    }

    /**
     * Reports the space of the mirrors that are not empty, on the device thread; nothing if the
     * device has failed. Each call advances the counting of those that are not counted yet. There
     * is no reply if the device is closed.
     */
    public void countSpace(Consumer<Optional<List<MirrorSpace>>> reply) {
        thread.countSpace(reply);
    }

    /**
     * Reports the bad blocks that scrubs have found, on the device thread. There is no reply if the
     * device is closed.
     */
    public void knownDamage(Consumer<List<DamagedPage>> reply) {
        thread.knownDamage(reply);
    }

    /** Returns the latency of the disk's reads and syncs since the previous call. Thread-safe. */
    public ServerLoad.DeviceLatency takeLatency() {
        return thread.core().takeLatency();
    }

    /**
     * Reads one block from the disk and syncs in the background, so that a disk without clients has
     * latencies too.
     */
    public void probe() {
        thread.probe();
    }

    /**
     * Sets the listener for the mirror and page in which any read has found a damaged block or map
     * page, or in which a repair or a copy may have changed one. The listener runs on any thread,
     * and must not block.
     */
    public void onDamage(ObjIntConsumer<MirrorId> listener) {
        thread.core().onDamage(listener);
    }

    /** Returns the bytes written to the log since the device was opened. */
    long logBytes() {
        return thread.core().logBytes();
    }

    /** Returns the log bytes submitted with direct I/O since the device was opened. Thread-safe. */
    public long directBytes() {
        return thread.core().directBytes();
    }

    /** Returns the block map pages that were read from the log on demand. Thread-safe. */
    public long mapMisses() {
        return thread.core().mapMisses();
    }

    /** Returns the memory that the device's pages of locations take. Thread-safe. */
    public long locationBytes() {
        return thread.core().locationBytes();
    }

    /** Returns the live data that the conversion to format 6 has yet to move. Thread-safe. */
    public long unconvertedBytes() {
        return thread.core().unconvertedBytes();
    }

    /** Returns the block data that was rewritten in volume order. Thread-safe. */
    public long defragmentedBytes() {
        return thread.core().defragmentedBytes();
    }

    /** Returns the error message if the device has failed. All requests then fail with it. */
    public Optional<String> failure() {
        return thread.core().failure().map(StoreAnswer.Failed::message);
    }

    /** Links the native functions in advance, so that the first device opens faster. */
    public static void link() {
        DirectoryFiles.link();
    }

    @Override
    public void submit(MirrorId mirror, StoreRequest request, Consumer<StoreAnswer> reply) {
        count(request);
        thread.submit(mirror, request, reply, null);
        unplug();
    }

    @Override
    public void submitPlugged(
            MirrorId mirror, StoreRequest request, Executor at, Consumer<StoreAnswer> reply) {
        count(request);
        thread.submit(
                mirror,
                request,
                thread.deliverOn(at, reply),
                at instanceof ReadLoop loop ? loop : null);
    }

    private void count(StoreRequest request) {
        if (request instanceof StoreRequest.Append(JournalRecord.CopyPage _)) {
            copiedPages.incrementAndGet();
        }
    }

    /** Returns how many pages resyncs and moves have sent to the device since it was opened. */
    public long copiedPages() {
        return copiedPages.get();
    }

    @Override
    public void unplug() {
        thread.wake();
    }

    @Override
    public void unplug(Lender lender) {
        thread.borrowOrWake(lender);
    }

    @Override
    public void expectReads(MirrorId mirror, boolean expected) {
        thread.core().expectReads(mirror, expected);
    }

    @Override
    public void close() {
        thread.close();
    }
}
