package io.ashlar.dataplane.store.log.gc;

import io.ashlar.dataplane.store.log.format.DeviceTable;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.write.Durability;
import io.ashlar.dataplane.store.log.write.LogTail;
import io.ashlar.dataplane.store.log.write.SpacePolicy;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the blocks of a device {@link BlockTag}s, once its maps no longer fit into memory. It
 * raises the format version, so that new records have tags, and then has the cleaner move the live
 * data out of the older segments. It also enables the {@code SnapshotJournal}. It stores no state
 * of its own, and needs no more space than any cleaning. Runs on the device thread.
 */
public final class TagConversion {

    private static final Logger LOG = LoggerFactory.getLogger(TagConversion.class);

    /** A step moves about this many bytes, or the blocks of one map page. */
    private static final long STEP_BYTES = 128 << 10;

    /** What a step costs at least. One that must load map pages moves only two blocks. */
    private static final long MIN_STEP_COST = 32 << 10;

    private static final long IDLE_BYTES_PER_SECOND = 32 << 20;
    private static final long BUSY_BYTES_PER_SECOND = 8 << 20;

    private final Device device;
    private final LogTail tail;
    private final SpacePolicy space;
    private final Durability durability;
    private final Cleaner cleaner;

    /** The bytes left in the current second. */
    private long budget;

    private volatile long remainingBytes;

    private volatile BooleanSupplier finalized = () -> false;

    private boolean hadRequests;

    private boolean begun;
    private boolean done;

    TagConversion(
            Device device,
            LogTail tail,
            SpacePolicy space,
            Durability durability,
            Cleaner cleaner) {
        this.device = device;
        this.tail = tail;
        this.space = space;
        this.durability = durability;
        this.cleaner = cleaner;
    }

    /**
     * Sets the test for whether the previous release need no longer open the device. Thread-safe.
     */
    public void finalizedWhen(BooleanSupplier test) {
        finalized = test;
    }

    /** Called once a second. */
    public void tick() {
        long rate = hadRequests ? BUSY_BYTES_PER_SECOND : IDLE_BYTES_PER_SECOND;
        hadRequests = false;
        budget = Math.clamp(budget, -device.segments.segmentBytes(), 0);
        if (device.version < DeviceTable.REFERENCES
                && device.needsLocations()
                && finalized.getAsBoolean()) {
            durability.raiseVersion(DeviceTable.REFERENCES);
        }
        if (done || !device.needsLocations()) {
            remainingBytes = 0;
            return;
        }
        remainingBytes = device.segments.untaggedBytes();
        if (device.version < DeviceTable.TAGS) {
            durability.raiseVersion(DeviceTable.TAGS);
        } else {
            budget += rate;
        }
    }

    /** Returns the live data that is left to move, as of the last tick. Thread-safe. */
    public long remainingBytes() {
        return remainingBytes;
    }

    /** Slows the conversion in the next second. */
    public void requested() {
        hadRequests = true;
    }

    /** When space is very short, normal cleaning has priority. */
    boolean busy() {
        return budget > 0 && !space.isVeryShort() && !cleaner.awaitsRead();
    }

    void step() throws IOException {
        long before = cleaner.movedBytes();
        if (cleaner.active()) {
            cleaner.stepWithoutBlocking(
                    Math.min(STEP_BYTES, device.segments.segmentBytes() / 4), STEP_BYTES);
        } else {
            pick();
        }
        budget -= Math.max(MIN_STEP_COST, cleaner.movedBytes() - before);
    }

    private void pick() throws IOException {
        long taggedFrom = device.segments.taggedFrom();
        if (tail.position().generation() < taggedFrom) {
            tail.moveToLowestFree(); // the cleaner takes only closed segments
            return;
        }
        if (cleaner.pickBefore(taggedFrom, space.maxVictimUtilization())) {
            if (!begun) {
                LOG.info("device {}: converting to format 6", device.superblock.device());
            }
            begun = true;
            return;
        }
        budget = 0;
        done = space.maxVictimUtilization() >= 1;
        if (done && begun) {
            LOG.info("device {}: converted to format 6", device.superblock.device());
        }
    }
}
