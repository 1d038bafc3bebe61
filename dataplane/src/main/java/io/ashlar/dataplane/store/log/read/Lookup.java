package io.ashlar.dataplane.store.log.read;

import io.ashlar.common.block.Blocks;
import io.ashlar.common.block.Payload;
import io.ashlar.dataplane.journal.BlockRuns;
import io.ashlar.dataplane.journal.PageImage;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.FetchedPage;
import io.ashlar.dataplane.store.log.state.LocationPage;
import io.ashlar.dataplane.store.log.state.MapPage;
import io.ashlar.dataplane.store.log.state.MirrorState;
import java.lang.invoke.VarHandle;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The blocks of a short read as another thread than the device's has found them in the maps, with
 * the generation of each block's segment at that time.
 */
final class Lookup {

    private final Device device;
    private final ShortRead query;
    private final BlockRead read;
    private final long[] generations;
    private final byte[] kinds;

    private Lookup(Device device, ShortRead query) {
        this.device = device;
        this.query = query;
        this.read = new BlockRead(device.readable, query.range().count());
        this.generations = new long[query.range().count()];
        this.kinds = new byte[query.range().count()];
    }

    /**
     * Returns null if a map page is not in memory, a block is lost, the snapshot is not readable,
     * or the maps have changed meanwhile.
     *
     * @param fetched a page that the caller has read from the log
     */
    static @Nullable Lookup of(
            Device device, MirrorState mirror, ShortRead query, @Nullable FetchedPage fetched) {
        Lookup lookup = new Lookup(device, query);
        long stamp = device.stamp.beginRead();
        if (query.cut().isPresent() && !mirror.versions.isReadable(query.cut().get())) {
            return null;
        }
        for (int i = 0; i < query.range().count(); i++) {
            if (!lookup.add(i, mirror, fetched)) {
                return null;
            }
            lookup.generations[i] = device.segments.generationAt(lookup.read.locations()[i]);
        }
        return lookup.read.allValid() && device.stamp.validate(stamp) ? lookup : null;
    }

    private boolean add(int i, MirrorState mirror, @Nullable FetchedPage fetched) {
        long block = query.range().first() + i;
        int index = BlockMap.indexOf(block);
        MapPage page = mirror.map.peek(block).orElse(null);
        if (page == null && fetched != null) {
            page = fetched.peek(mirror.map).orElse(null);
        }
        if (page == null) {
            LocationPage located = mirror.map.locations((int) (block / Blocks.PER_PAGE));
            return located != null && add(i, located);
        }
        if (query.cut().isPresent()) {
            page = mirror.versions.peekAsOf(page, block, query.cut().get().at().seq());
        }
        if (page == null) {
            return false;
        }
        read.add(i, page, index);
        kinds[i] = page.seq(index) == 0 ? PageImage.ABSENT : page.kind(index);
        return true;
    }

    /** The page serves a snapshot only if none of its blocks has changed since. */
    private boolean add(int i, LocationPage page) {
        if (query.cut().isPresent() && page.newest() > query.cut().get().at().seq()) {
            return false;
        }
        long block = query.range().first() + i;
        int index = BlockMap.indexOf(block);
        kinds[i] = page.hasEntry(index) ? page.kind(index) : PageImage.ABSENT;
        long at = page.at(index);
        if (at == 0 || query.statusOnly()) {
            return true;
        }
        OptionalLong binding = device.segments.tagBinding(at, page.map().owner().mirror(), block);
        int encodedBytes = page.encodedBytes(index);
        binding.ifPresent(bound ->
                read.addTagged(i, at, encodedBytes == 0 ? Blocks.SIZE : encodedBytes, bound));
        return binding.isPresent();
    }

    BlockRead read() {
        return read;
    }

    /** Returns whether the data read since the lookup is valid. */
    boolean isValid() {
        VarHandle.loadLoadFence();
        for (int i = 0; i < generations.length; i++) {
            if (device.segments.generationAt(read.locations()[i]) != generations[i]) {
                return false;
            }
        }
        return read.allValid();
    }

    StoreAnswer answer() {
        return query.statusOnly()
                ? new StoreAnswer.Runs(BlockRuns.of(kinds))
                : new StoreAnswer.Blocks(new Payload(read.bytes(), read.checksums()));
    }
}
