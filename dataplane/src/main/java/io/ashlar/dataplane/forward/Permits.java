package io.ashlar.dataplane.forward;

import io.ashlar.dataplane.forward.HolderSession.Call;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The flow control window of one forwarding link. It admits requests in arrival order, as long as
 * the requests and bytes in flight stay within the limits; other requests wait in a queue. That
 * queue needs no limit of its own, because each client connection limits its requests in flight.
 * Not thread-safe.
 */
final class Permits {

    private final int maxRequests;
    private final int maxBytes;
    private final Queue<Call> waiting = new ArrayDeque<>();
    private int requests;
    private int bytes;

    /**
     * Creates a window with nothing in flight.
     *
     * @param maxBytes at least the size of the largest request
     */
    Permits(int maxRequests, int maxBytes) {
        this.maxRequests = maxRequests;
        this.maxBytes = maxBytes;
    }

    void want(Call request) {
        waiting.add(request);
        admit();
    }

    /** Returns the permits of a request that is no longer in flight. */
    void release(Call request) {
        requests--;
        bytes -= request.bytes();
        admit();
    }

    private void admit() {
        while (requests < maxRequests) {
            Call next = waiting.peek();
            if (next == null || bytes + next.bytes() > maxBytes) {
                return;
            }
            waiting.remove();
            if (next.admitted()) {
                requests++;
                bytes += next.bytes();
            }
        }
    }
}
