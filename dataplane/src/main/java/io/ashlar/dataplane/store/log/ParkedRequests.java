package io.ashlar.dataplane.store.log;

import io.ashlar.common.id.MirrorId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The requests that must be tried again, in order of submission. Runs on the device thread. */
final class ParkedRequests {
    private final List<QueuedRequest> requests = new ArrayList<>();
    private final Set<MirrorId> throttled = new HashSet<>();
    private boolean blocksAll;

    /**
     * Parks a request that waits for space, map memory or a table update. All later requests wait
     * behind it.
     */
    void block(QueuedRequest request) {
        blocksAll = true;
        requests.add(request);
    }

    /**
     * Parks a request that waits for compression. Only the later requests of its mirror wait behind
     * it.
     */
    void throttle(QueuedRequest request) {
        throttled.add(request.mirror());
        requests.add(request);
    }

    /** Parks a request that must not overtake a parked one, and returns whether it did. */
    boolean holdsBack(QueuedRequest request) {
        return (blocksAll || throttled.contains(request.mirror())) && requests.add(request);
    }

    boolean blocksAll() {
        return blocksAll;
    }

    boolean isEmpty() {
        return requests.isEmpty();
    }

    List<QueuedRequest> takeAll() {
        List<QueuedRequest> all = List.copyOf(requests);
        requests.clear();
        throttled.clear();
        blocksAll = false;
        return all;
    }
}
