package io.ashlar.dataplane.store.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.dataplane.store.Lender;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.format.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which work a device runs on the caller's thread, and which on its own. */
@Timeout(60)
final class BorrowedTurnTest implements Lender, FaultyFiles.Fault {

    private static final StoreRequest SYNC = new StoreRequest.Sync();
    private static final long SLOW_NANOS = 20_000_000;

    @AutoClose private LogStore store;
    private long seq;
    private boolean hasTime;
    private boolean refuses;
    private volatile boolean slow;
    private volatile boolean broken;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        Samples.format(directory, "256MiB");
        store = Samples.open(directory, this, LogOptions.DEFAULT);
        new BlockingClient(store).create(Samples.M1, 1, 512);
    }

    @Override
    public boolean lend(Runnable work) {
        if (!refuses) {
            work.run();
        }
        return !refuses;
    }

    @Override
    public boolean hasTime() {
        return hasTime;
    }

    @Override
    public void write(String name, DeviceFile file, ByteBuffer source, long at) throws IOException {
        if (broken && name.equals(LogFile.NAME)) {
            throw new InternalError("planted");
        }
        long end = System.nanoTime() + (slow ? SLOW_NANOS : 0);
        while (end - System.nanoTime() > 0) {
            LockSupport.parkNanos(SLOW_NANOS);
        }
        file.write(source, at);
    }

    /** Skips the sync, so that it is fast on any disk. */
    @Override
    public void sync(String name, DeviceFile file) {}

    private StoreRequest blocks(int count) {
        seq++;
        return Samples.write(1, seq, Samples.data(0, Samples.payload(seq, count)), seq - 1);
    }

    /** Returns whether the reply ran on this thread. */
    private boolean doneHere(StoreRequest request) throws Exception {
        CompletableFuture<Map.Entry<Thread, StoreAnswer>> answer = new CompletableFuture<>();
        store.submitPlugged(
                Samples.M1,
                request,
                Runnable::run,
                got -> answer.complete(Map.entry(Thread.currentThread(), got)));
        store.unplug(this);
        assertInstanceOf(StoreAnswer.Done.class, answer.get().getValue());
        return answer.get().getKey().equals(Thread.currentThread());
    }

    private void writeUntilItBorrows() throws Exception {
        while (!doneHere(blocks(1))) {
            Thread.onSpinWait();
        }
    }

    @Test
    void onlySmallWritesRunOnTheLender() throws Exception {
        writeUntilItBorrows();
        assertEquals(
                Samples.payload(seq, 1),
                new BlockingClient(store).read(Samples.M1, Samples.range(0, 1)));
        assertFalse(doneHere(blocks(257)));
    }

    @Test
    void aSyncOnlyIfTheLenderHasTime() throws Exception {
        hasTime = true;
        do {
            writeUntilItBorrows();
        } while (!doneHere(SYNC));

        hasTime = false;
        writeUntilItBorrows();
        assertFalse(doneHere(SYNC));
    }

    @Test
    void nothingRunsOnTheLenderWhileTheDiskIsSlow() throws Exception {
        writeUntilItBorrows();
        slow = true;
        boolean _ = doneHere(blocks(1));
        assertFalse(doneHere(blocks(1)));

        slow = false;
        writeUntilItBorrows();
    }

    @Test
    void workThatTheLenderRefusesRunsOnTheDeviceThread() throws Exception {
        writeUntilItBorrows();
        refuses = true;
        assertFalse(doneHere(blocks(1)));
    }

    @Test
    void anErrorFailsTheDeviceAndNotTheLender() throws Exception {
        writeUntilItBorrows();
        broken = true;
        CompletableFuture<StoreAnswer> answer = new CompletableFuture<>();

        store.submitPlugged(Samples.M1, blocks(1), Runnable::run, answer::complete);
        store.unplug(this);

        assertInstanceOf(StoreAnswer.Failed.class, answer.get());
        assertTrue(store.failure().isPresent());
    }
}
