package io.ashlar.dataplane.store.log;

import io.ashlar.dataplane.journal.JournalRecord;
import io.ashlar.dataplane.store.Standing;
import io.ashlar.dataplane.store.log.format.MirrorRow;
import io.ashlar.dataplane.store.log.gc.Cleaner;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.task.IoTask;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import io.ashlar.dataplane.store.log.write.AppendRules;
import io.ashlar.dataplane.store.log.write.Appender;
import io.ashlar.dataplane.store.log.write.Checkpoint;
import io.ashlar.dataplane.store.log.write.Durability;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.PendingRecord;
import java.io.IOException;

/** The writers of a device without their scheduling, for the golden tests to drive. */
final class GoldenParts implements IoTaskRunner {

    private static final int BUFFER = 64 << 10;

    final Device device;
    final LogTail tail;
    final Durability durability;
    final Checkpoint checkpoint;
    final Appender appender;
    final MirrorState mirror;

    GoldenParts(ForgetfulDisk disk) throws IOException {
        Recovery.Opened opened =
                Recovery.open(
                        disk,
                        Samples.CLUSTER,
                        Samples.environment("boot-1", () -> 0),
                        BenchDevice.OPTIONS);
        device = opened.device();
        tail =
                new LogTail(
                        device,
                        () -> 0x5a17 + device.segments.nextGeneration(),
                        BUFFER,
                        0,
                        true,
                        opened.end());
        durability = new Durability(device, tail, this, Long.MAX_VALUE);
        checkpoint = new Checkpoint(device, tail, durability);
        appender = new Appender(tail, checkpoint);
        MirrorRow row =
                new MirrorRow(Samples.M1, Samples.label(5, 600), Standing.NEW, tail.number());
        mirror = new MirrorState(row, device);
        device.mirrors.put(Samples.M1, mirror);
        durability.tableChanged();
    }

    void append(JournalRecord record) throws IOException {
        append(PendingRecord.of(mirror, record, AppendRules.pagesToReserve(mirror, record)));
    }

    void append(PendingRecord draft) throws IOException {
        appender.append(mirror, draft.record(), draft.payload());
    }

    void checkpoint() throws IOException {
        checkpoint.begin();
        checkpoint.step(Integer.MAX_VALUE);
        sync();
    }

    void clean() throws IOException {
        // With chunks of one record, the bytes do not depend on how the cleaner merges records.
        Cleaner cleaner = new Cleaner(device, tail, appender, this, 1, () -> false);
        cleaner.pick(1);
        cleaner.step(Long.MAX_VALUE);
        durability.await(answer -> {});
        sync();
    }

    void sync() throws IOException {
        tail.flush();
        durability.start(1);
    }

    @Override
    public void read(IoTask task) {
        throw new AssertionError("nobody reads");
    }

    @Override
    public void background(IoTask task) {
        sync(task);
    }

    @Override
    public void sync(IoTask task) {
        try {
            task.run();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        task.done();
    }
}
