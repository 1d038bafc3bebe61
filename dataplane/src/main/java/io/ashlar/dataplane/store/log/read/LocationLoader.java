package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.log.format.LogRecord;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.LocationMemory;
import io.ashlar.dataplane.store.log.state.LogRange;
import io.ashlar.dataplane.store.log.state.MirrorState;
import io.ashlar.dataplane.store.log.task.IoTaskRunner;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the locations of all blocks in the background, once after each start, if the maps do not
 * fit into memory. Requests do not wait for it: they load what they lack. Runs on the device
 * thread.
 */
public final class LocationLoader {

    /** The pages whose reads are in flight together. */
    private static final int BATCH = 32;

    /** That loads the locations of a TiB in about four minutes. */
    private static final int BATCHES_PER_SECOND = 128;

    private static final Logger LOG = LoggerFactory.getLogger(LocationLoader.class);

    private final Device device;
    private final IoTaskRunner ioTasks;

    /** The mirror that is being loaded, and its next page. Null before the first. */
    private @Nullable MirrorId mirror;

    private int next;
    private int batches;
    private boolean reading;
    private boolean done;
    private boolean warned;

    /** The pages that are in the page cache once {@link #reading} has ended. */
    private int @Nullable [] arrived;

    public LocationLoader(Device device, IoTaskRunner ioTasks) {
        this.device = device;
        this.ioTasks = ioTasks;
    }

    /** Called once a second. */
    public void tick() {
        batches = !done && device.needsLocations() ? BATCHES_PER_SECOND : 0;
        if (done && !warned && device.cache.locations().isFull()) {
            warnIfLacking();
        }
    }

    private void warnIfLacking() {
        long lacking =
                device.mapPagesOfMirrors() - device.cache.share() - device.cache.locations().size();
        if (lacking > 0) {
            warned = true;
            LOG.warn(
                    "device {}: not all block locations fit into memory, so some requests need an"
                            + " additional disk read; raise --location-memory by {} MiB",
                    device.superblock.device(),
                    Math.ceilDiv(LocationMemory.bytesFor(lacking), 1 << 20));
        }
    }

    /** Returns whether {@link #step} has work now. */
    public boolean busy() {
        return batches > 0 && !reading;
    }

    /** Loads the batch that has arrived, and starts to read the next one. */
    public void step() {
        if (!busy()) {
            return;
        }
        batches--;
        Map.Entry<MirrorId, MirrorState> entry =
                mirror == null ? device.mirrors.firstEntry() : device.mirrors.ceilingEntry(mirror);
        if (entry == null || device.cache.locations().isFull()) {
            finish();
            return;
        }
        BlockMap map = entry.getValue().map;
        if (!entry.getKey().equals(mirror)) {
            begin(entry.getKey());
        } else if (arrived != null) {
            Arrays.stream(arrived).filter(page -> page < map.pages()).forEach(map::loadLocations);
        }
        int[] pages =
                map.existing(new LogRecord.Pages(Math.min(next, map.pages()), map.pages()))
                        .limit(BATCH)
                        .toArray();
        MirrorId following = device.mirrors.higherKey(entry.getKey());
        if (pages.length > 0) {
            read(map, pages);
        } else if (following != null) {
            begin(following);
        } else {
            finish();
        }
    }

    private void begin(MirrorId id) {
        mirror = id;
        next = 0;
        arrived = null;
    }

    private void finish() {
        done = true;
        batches = 0;
    }

    private void read(BlockMap map, int[] pages) {
        List<LogRange> ranges = new ArrayList<>();
        for (int page : pages) {
            if (map.cached(page) == null) {
                ranges.addAll(map.uncachedRanges(page));
            }
        }
        next = pages[pages.length - 1] + 1;
        arrived = pages;
        reading = true;
        MapPrefetch.start(device, ioTasks, ranges, () -> reading = false);
    }
}
