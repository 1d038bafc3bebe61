package io.ashlar.dataplane.forward;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.dataplane.volume.AttachedVolume;
import io.ashlar.dataplane.volume.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client's unanswered requests in arrival order, so that they can be resent after a
 * failover, or once the volume has enough copies again. Not thread-safe.
 */
final class PendingRequests {

    /** Issues a request on a route. */
    interface Operation<T> {
        void ask(AttachedVolume to, Reply<T> reply);
    }

    /** The effect of a request on the volume. */
    enum Kind {
        /** It has none. */
        QUERY,
        /** A change that may not be durable when it succeeds. */
        CHANGE,
        /** A flush, or a change with FUA. */
        DURABLE;

        static Kind ofChange(boolean fua) {
            return fua ? DURABLE : CHANGE;
        }
    }

    static final String DETACHED = "the volume is no longer attached";

    private final FailoverVolume owner;
    private @Nullable Request<?> oldest;
    private @Nullable Request<?> newest;

    /** The owner is told of each reply before the client is. */
    PendingRequests(FailoverVolume owner) {
        this.owner = owner;
    }

    /** Adds a request that is to be answered once. */
    <T> Request<T> add(Operation<T> operation, Reply<T> client, Kind kind) {
        Request<T> request = new Request<>(operation, client, kind);
        append(request);
        return request;
    }

    boolean isEmpty() {
        return oldest == null;
    }

    /** Returns the requests, oldest first. */
    List<Request<?>> inOrder() {
        List<Request<?>> all = new ArrayList<>();
        for (Request<?> request = oldest; request != null; request = request.newer) {
            all.add(request);
        }
        return all;
    }

    /** Returns the requests that were refused and not yet resent, oldest first. */
    List<Request<?>> refused() {
        return inOrder().stream().filter(request -> request.refused).toList();
    }

    /** Fails the requests that were refused. */
    void abandonRefused() {
        for (Request<?> request : refused()) {
            remove(request);
            request.abandon();
        }
    }

    /** Prepares all requests for a resend. Replies to the earlier attempts are discarded. */
    void renew() {
        List<Request<?>> before = inOrder();
        oldest = null;
        newest = null;
        for (Request<?> request : before) {
            append(request.renewed());
        }
    }

    /** Fails all requests. */
    void abandon() {
        for (Request<?> request : inOrder()) {
            request.abandon();
        }
        oldest = null;
        newest = null;
    }

    private void append(Request<?> request) {
        request.older = newest;
        if (newest == null) {
            oldest = request;
        } else {
            newest.newer = request;
        }
        newest = request;
    }

    private void remove(Request<?> request) {
        if (request.older == null) {
            oldest = request.newer;
        } else {
            request.older.newer = request.newer;
        }
        if (request.newer == null) {
            newest = request.older;
        } else {
            request.newer.older = request.older;
        }
    }

    /** One attempt of a request, on one route. */
    final class Request<T> implements Reply<T> {

        private final Operation<T> operation;
        private final Reply<T> client;
        private final Kind kind;
        private @Nullable Request<?> older;
        private @Nullable Request<?> newer;
        private boolean over;
        private boolean refused;

        private Request(Operation<T> operation, Reply<T> client, Kind kind) {
            this.operation = operation;
            this.client = client;
            this.kind = kind;
        }

        boolean needsClaim() {
            return kind != Kind.QUERY;
        }

        /** Records that the request is being resent, perhaps after a wait for the claim. */
        void resending() {
            refused = false;
        }

        void ask(AttachedVolume to) {
            operation.ask(to, this);
        }

        private void abandon() {
            over = true;
            client.failed(ErrorCode.UNAVAILABLE, DETACHED);
        }

        private Request<T> renewed() {
            over = true;
            return new Request<>(operation, client, kind);
        }

        @Override
        public void done(T result) {
            if (!over) {
                over = true;
                remove(this);
                owner.answered(kind == Kind.CHANGE);
                client.done(result);
            }
        }

        @Override
        public void failed(ErrorCode code, String message) {
            if (!over && code == ErrorCode.READ_ONLY && owner.refused()) {
                refused = true;
                return;
            }
            if (!over) {
                over = true;
                remove(this);
                owner.answered(false);
                client.failed(code, message);
            }
        }
    }
}
