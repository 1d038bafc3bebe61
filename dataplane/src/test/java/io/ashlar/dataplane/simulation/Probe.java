package io.ashlar.dataplane.simulation;

import io.ashlar.common.block.Blocks;
import io.ashlar.dataplane.forward.Route;
import io.ashlar.dataplane.lease.Leases;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Done;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** A new client that finds out whether a volume can really be read and written. */
final class Probe {

    /** Longer than the timeout of a route search. */
    private static final long REQUEST_BOUND = Nanos.seconds(10);

    /** The simulated origin of a clone fails one read in 30. */
    private static final int ATTEMPTS = 4;

    /** The stamps of probes are above those of all clients and of the origin. */
    private static final long FIRST_STAMP = 1L << 61;

    /** What the probe could do. */
    record Access(boolean read, boolean written) {}

    private final World world;
    private final SeededRandom rng;
    private final Map<Volume, Long> flushed = new HashMap<>();
    private long stamp = FIRST_STAMP;

    Probe(World world, SeededRandom rng) {
        this.world = world;
        this.rng = rng;
    }

    /** Reads and writes each extent through any live server, and checks that no flush was lost. */
    Access run(Volume volume) {
        List<ServerProcess> live =
                world.servers().stream().flatMap(server -> server.process().stream()).toList();
        if (live.isEmpty()) {
            return new Access(false, false);
        }
        Leases leases = rng.pick(live).frontEnd().leases();
        Optional<Route> route =
                await(reply ->
                        leases.guide(leases.host(volume.id()), 0).find(Optional.empty(), reply));
        if (route.isEmpty()) {
            return new Access(false, false);
        }
        AttachedVolume attached = route.get().volume();
        attached.onLost(() -> {});
        boolean read = offsets().allMatch(offset -> read(volume, attached, offset));
        boolean written = write(volume, attached);
        attached.detach();
        return new Access(read, written);
    }

    private LongStream offsets() {
        return LongStream.range(0, world.setup().extents())
                .map(index -> index * world.setup().extentBytes());
    }

    private boolean read(Volume volume, AttachedVolume attached, long offset) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Optional<byte[]> data = await(reply -> attached.read(offset, Blocks.SIZE, reply));
            if (data.isPresent()) {
                if (Content.stamp(data.get(), 0) < flushed.getOrDefault(volume, Long.MIN_VALUE)) {
                    throw new Violation(
                            "P4 flushed is durable",
                            volume.name() + " lost a probe's flushed write");
                }
                return true;
            }
        }
        return false;
    }

    private boolean write(Volume volume, AttachedVolume attached) {
        byte[] data = Content.data(++stamp, Content.UNITS_PER_BLOCK);
        boolean written =
                offsets()
                                .allMatch(offset ->
                                        this.<Done>await(reply ->
                                                        attached.write(offset, data, false, reply))
                                                .isPresent())
                        && this.<Done>await(attached::flush).isPresent();
        if (written) {
            flushed.put(volume, stamp);
        }
        return written;
    }

    /** Returns empty if the request fails or gets no answer. */
    private <T> Optional<T> await(Consumer<Reply<T>> request) {
        List<Optional<T>> answers = new ArrayList<>();
        request.accept(
                Reply.of(
                        result -> answers.add(Optional.of(result)),
                        (_, why) -> {
                            world.trace().add("probe", why);
                            answers.add(Optional.empty());
                        }));
        EventQueue eventQueue = world.eventQueue();
        long until = eventQueue.now() + REQUEST_BOUND;
        while (answers.isEmpty() && eventQueue.now() < until) {
            eventQueue.runUntil(eventQueue.now() + Nanos.millis(20));
        }
        return answers.isEmpty() ? Optional.empty() : answers.getFirst();
    }
}
