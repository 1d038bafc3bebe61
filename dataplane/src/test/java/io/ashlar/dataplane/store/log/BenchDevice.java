package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.StoredMirror;
import io.ashlar.dataplane.store.file.DeviceFiles;
import io.ashlar.dataplane.store.log.read.DiskReads;
import io.ashlar.dataplane.store.log.read.FastPathReads;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A device on one thread: its sync is done when the test says so. */
final class BenchDevice implements IoTaskRunner {

    static final LogOptions OPTIONS = new LogOptions(8 << 10, 48 << 10, 96 << 10, 0, 6, 1);

    /** The same with zeros written ahead, and so few pages that changes wait for checkpoints. */
    static final LogOptions AHEAD = new LogOptions(8 << 10, 48 << 10, 96 << 10, 16 << 10, 3, 1);

    /** Tests leave tens of thousands of them behind, each with memory outside the heap. */
    private static final Cleaner LEFT_BEHIND = Cleaner.create();

    private final DeviceCore core;
    private final Device device;
    private final ArrayDeque<IoTask> syncs = new ArrayDeque<>();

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

    /** What is in it. */
    Device device() {
        return device;
    }

    void expectNoReads(MirrorId mirror) {
        core.expectReads(mirror, false);
    }

    /** Reads past the device's thread. */
    FastPathReads fastPathReads(DiskReads disk, FastPathReads.Fallback fallback) {
        return core.fastPathReads(disk, fallback);
    }

    /** Asks; answers come in the list, at once or after {@link #flush} or {@link #sync}. */
    List<StoreAnswer> ask(MirrorId mirror, StoreRequest request) {
        List<StoreAnswer> answers = new ArrayList<>(1);
        core.submit(mirror, request, answers::add);
        return answers;
    }

    void flush() {
        core.flush();
        core.runBackgroundStep();
    }

    /** Does the sync that is under way, if any, and takes it in. */
    void sync() {
        Optional.ofNullable(syncs.poll()).ifPresent(this::execute);
        flush();
    }

    /** What it says it has room for. */
    long roomBytes() {
        return core.availableBytes();
    }

    /** Whether requests wait for space. */
    boolean parked() {
        return core.parked();
    }

    /** Asks, and does everything until the answer is there. */
    StoreAnswer settle(MirrorId mirror, StoreRequest request) {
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

    /** So many seconds pass, in which nobody asks. */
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
        execute(task);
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
}
