package io.ashlar.dataplane.store.log;

import static io.ashlar.dataplane.store.log.Samples.M1;

import io.ashlar.common.id.MirrorId;
import io.ashlar.dataplane.store.StoreAnswer;
import io.ashlar.dataplane.store.StoreRequest;
import io.ashlar.dataplane.store.file.CachedBytes;
import io.ashlar.dataplane.store.file.DeviceFile;
import io.ashlar.dataplane.store.log.read.DiskReads;
import io.ashlar.dataplane.store.log.read.FastPathReads;
import io.ashlar.dataplane.store.log.state.BlockMap;
import io.ashlar.dataplane.store.log.state.Device;
import io.ashlar.dataplane.store.log.state.Segments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A device whose map cache holds two pages, so that it keeps only the locations of the others. Its
 * reads take the fast path if they can, with a page cache that holds the whole log.
 */
final class LocatedDevice implements DeviceClient, FaultyFiles.Fault {

    static final LogOptions OPTIONS = new LogOptions(64 << 10, 1 << 20, 1 << 20, 0, 2, 1, true);

    final BenchDevice bench;
    private final FastPathReads fastPath;

    /** The reads that the fast path has answered. */
    int fastReads;

    LocatedDevice(ForgetfulDisk disk, DeviceEnvironment environment, LogOptions options)
            throws IOException {
        this.bench = new BenchDevice(new FaultyFiles(disk, this), environment, options);
        this.fastPath =
                bench.fastPathReads(
                        new DiskReads("unused", 1),
                        (_, request, _) -> {
                            throw new AssertionError("not cached: " + request);
                        });
    }

    /** Opens a device with memory for the locations of this many pages. */
    static LocatedDevice open(ForgetfulDisk disk, int pages) throws IOException {
        return new LocatedDevice(
                disk, Samples.withLocations("boot-1", disk.operations(), pages), OPTIONS);
    }

    @Override
    public Optional<CachedBytes> cached(String name, DeviceFile file, long length) {
        return Optional.of(new FakePageCache(file, _ -> true));
    }

    @Override
    public StoreAnswer settle(MirrorId mirror, StoreRequest request) {
        List<StoreAnswer> answers = new ArrayList<>();
        if (fastPath.take(mirror, request, answers::add, null)) {
            fastReads++;
            return answers.getFirst();
        }
        StoreAnswer answer = bench.settle(mirror, request);
        bench.flush(); // evicts what the request has loaded
        return answer;
    }

    Device state() {
        return bench.device();
    }

    BlockMap map() {
        return Objects.requireNonNull(state().mirrors.get(M1)).map;
    }

    long misses() {
        return state().cache.misses();
    }

    /** Returns the live blocks in segments that are not known to have tags. */
    int untaggedBlocks() {
        Segments segments = state().segments;
        int[] live = segments.liveBlocks();
        return IntStream.range(0, live.length)
                .filter(i -> segments.generation(i) < segments.taggedFrom())
                .map(i -> live[i])
                .sum();
    }
}
