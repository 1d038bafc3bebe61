package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.log.read.DiskReads;
import io.ashlar.dataplane.store.log.read.FastPathReads;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.ReferencePage;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.SpaceAdmission;
import io.ashlar.metadata.model.DamagedPage;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A single-threaded device for tests. The test decides when a sync completes. */
final class BenchDevice implements DeviceClient, IoTaskRunner {

    static final LogOptions OPTIONS = new LogOptions(8 << 10, 48 << 10, 96 << 10, 0, 6, 1, true);

    /** Options with zeroing ahead, and with so few map pages that writes wait for checkpoints. */
    static final LogOptions AHEAD =
            new LogOptions(8 << 10, 48 << 10, 96 << 10, 16 << 10, 3, 1, true);

    /** Options with large buffers, and with enough map pages that few are evicted. */
    static final LogOptions LARGE = new LogOptions(1 << 20, 8 << 20, 16 << 20, 0, 1 << 10, 1, true);

    /** Frees the off-heap memory of the tens of thousands of devices that tests abandon. */
    private static final Cleaner LEFT_BEHIND = Cleaner.create();

    private final DeviceCore core;
    private final Device device;
    private final ArrayDeque<IoTask> syncs = new ArrayDeque<>();
    private boolean mayClean = true;
    private boolean holdsBackground;
    private int heldBackground;

    BenchDevice(DeviceFiles files, DeviceEnvironment environment) throws IOException {
        this(files, environment, OPTIONS);
    }

    BenchDevice(DeviceFiles files, DeviceEnvironment environment, LogOptions options)
            throws IOException {
        Recovery.Opened opened = Recovery.open(files, Samples.CLUSTER, environment, options);
        device = opened.device();
        LEFT_BEHIND.register(this, device.cache::close);
        core = new DeviceCore(opened, environment, options, this);
    }

    List<StoredMirror> recovered() {
        return core.recovered();
    }

    /** Returns the in-memory state. */
    Device device() {
        return device;
    }

    /** From now on, all volumes ask for compression. */
    BenchDevice compressing() {
        core.compressor().select(_ -> true);
        return this;
    }

    /** From now on, the device may use the newest format. */
    BenchDevice finalized() {
        core.finalizedWhen(() -> true);
        return this;
    }

    /** Returns whether a reference to old versions awaits a checkpoint. */
    boolean hasNewReference() {
        return device.mirrors.values().stream()
                .flatMap(mirror -> mirror.versions.maps().stream())
                .flatMap(map -> map.cached(0, map.pages()).stream())
                .anyMatch(ReferencePage.class::isInstance);
    }

    /** Lets a second pass, without waiting for the work that this starts. */
    void tick() {
        core.tick();
    }

    Map<MirrorId, Long> mirrorSizes() {
        return core.mirrorSizes();
    }

    void expectNoReads(MirrorId mirror) {
        core.expectReads(mirror, false);
    }

    /** Creates the read path that bypasses the device thread. */
    FastPathReads fastPathReads(DiskReads disk, FastPathReads.Fallback fallback) {
        return core.fastPathReads(disk, fallback);
    }

    /**
     * Submits a request. Its reply appears in the list at once, or after {@link #flush} or {@link
     * #sync}.
     */
    List<StoreAnswer> ask(MirrorId mirror, StoreRequest request) {
        List<StoreAnswer> answers = new ArrayList<>(1);
        core.submit(mirror, request, answers::add);
        return answers;
    }

    void flush() {
        core.flush();
        core.runBackgroundStep(mayClean);
    }

    /** Runs and completes the pending sync, if there is one. */
    void sync() {
        Optional.ofNullable(syncs.poll()).ifPresent(this::execute);
        flush();
    }

    /** Returns the reported free space. */
    long roomBytes() {
        return core.availableBytes();
    }

    SpaceAdmission admission() {
        return core.admission();
    }

    long unconvertedBytes() {
        return core.unconvertedBytes();
    }

    long defragmentedBytes() {
        return core.defragmentedBytes();
    }

    /** Returns the bytes that the cleaner has moved. */
    long cleanedBytes() {
        return core.use().cleanedBytes();
    }

    /** From now on, the device runs as it does on an event loop. */
    void runInline() {
        mayClean = false;
    }

    /** From now on, background tasks never complete. */
    void holdBackgroundTasks() {
        holdsBackground = true;
    }

    int heldBackgroundTasks() {
        return heldBackground;
    }

    boolean busy() {
        return core.busy();
    }

    /** Returns whether requests are waiting for space. */
    boolean parked() {
        return core.parked();
    }

    /** Submits a request, and runs the device until it replies. */
    @Override
    public StoreAnswer settle(MirrorId mirror, StoreRequest request) {
        List<StoreAnswer> answers = ask(mirror, request);
        for (int i = 0; answers.isEmpty(); i++) {
            if (i > 10_000) {
                throw new AssertionError("no answer to " + request);
            }
            flush();
            if (answers.isEmpty()) {
                sync();
            }
        }
        return answers.getFirst();
    }

    /** Simulates idle seconds. */
    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            core.tick();
            flush();
            finish();
        }
    }

    private void finish() {
        while (core.busy() || !syncs.isEmpty()) {
            flush();
            sync();
        }
    }

    void close() throws IOException {
        finish();
        core.close();
    }

    @Override
    public void read(IoTask task) {
        execute(task);
    }

    @Override
    public void background(IoTask task) {
        if (holdsBackground) {
            heldBackground++;
        } else {
            execute(task);
        }
    }

    @Override
    public void sync(IoTask task) {
        syncs.add(task);
    }

    private void execute(IoTask task) {
        try {
            task.run();
            core.end(task);
        } catch (IOException e) {
            core.endWithError(task, e);
        }
    }

    List<DamagedPage> knownDamage() {
        return core.knownDamage();
    }

    /** Opens a device with a fixed boot id and salt. */
    static BenchDevice firstBoot(DeviceFiles files, LogOptions options) throws IOException {
        return new BenchDevice(files, Samples.environment("boot-1", () -> 5), options);
    }
}
