package io.ashlar.metadata.raft.client;

import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.codec.Ask;
import io.ashlar.metadata.codec.Reply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Combines the requests of many threads into one call. A batch holds the requests that arrived
 * while the previous call was in flight; no request is delayed to fill a batch. The caller at the
 * head of the queue sends the batch within its own deadline, so requests go out in arrival order.
 * Thread-safe.
 */
public final class RequestBatcher<T> {

    static final int MAX_BATCH = 64;

    private final Function<List<T>, List<Reply>> call;
    private final ReentrantLock lock = new ReentrantLock();

    /**
     * The queue of callers, of which the first sends the batch. Callers stay queued until their
     * replies have arrived.
     */
    private final Deque<Caller> waiting = new ArrayDeque<>();

    private final class Caller {
        final T request;
        final Condition turn = lock.newCondition();
        boolean released;

        /**
         * The reply, which is set when the caller is released; empty if the caller must send its
         * request in a call of its own.
         */
        Optional<Reply> reply = Optional.empty();

        Caller(T request) {
            this.request = request;
        }
    }

    /**
     * Creates a batcher.
     *
     * @param call the function that sends a batch, and returns the replies to its first one or more
     *     requests
     */
    public RequestBatcher(Function<List<T>, List<Reply>> call) {
        this.call = call;
    }

    /**
     * Sends a request and waits for its reply.
     *
     * @return the reply, or empty if the caller must send the request again in a call of its own.
     *     In that case the request may already have taken effect
     * @throws StorageException if this caller sent the batch and that call failed
     */
    public Optional<Reply> send(T request) {
        Caller caller = new Caller(request);
        List<T> batch = awaitTurn(caller);
        if (!batch.isEmpty()) {
            List<Reply> replies = List.of();
            try {
                replies = call.apply(batch);
            } finally {
                release(batch.size(), replies);
            }
        }
        return caller.reply;
    }

    /** Returns the batch that this caller must send; empty if another caller has released it. */
    private List<T> awaitTurn(Caller caller) {
        lock.lock();
        try {
            waiting.add(caller);
            while (!caller.released && !caller.equals(waiting.getFirst())) {
                caller.turn.awaitUninterruptibly();
            }
            return caller.released
                    ? List.of()
                    : waiting.stream().limit(MAX_BATCH).map(each -> each.request).toList();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Releases the callers that have a reply. In two cases it releases all other callers too, so
     * that they send their requests in separate, concurrent calls. If the call failed, they would
     * otherwise time out one after another. If the leader answered only one request of a batch,
     * batching would only serialize the requests.
     */
    private void release(int sent, List<Reply> replies) {
        lock.lock();
        try {
            int count = replies.size() < Math.min(2, sent) ? waiting.size() : replies.size();
            for (int i = 0; i < count; i++) {
                Caller caller = waiting.removeFirst();
                caller.released = true;
                caller.reply = i >= replies.size() ? Optional.empty() : Optional.of(replies.get(i));
                caller.turn.signal();
            }
            if (!waiting.isEmpty()) {
                waiting.getFirst().turn.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether a command may be batched. Peers do not cache the replies to a batch, so its
     * commands are planned again if the reply is lost. Only commands for which that is harmless are
     * batched. A repeated deletion by name, for example, could delete a new volume with the same
     * name.
     */
    public static boolean accepts(Command command) {
        return isPlainCreation(
                        command instanceof Command.OnBehalf wrapped ? wrapped.command() : command)
                || command instanceof Command.ReleaseLease
                || (command instanceof Command.AcquireLease acquire && !acquire.force());
    }

    /**
     * Returns whether a query may be batched. Only queries for a single volume are, because
     * hundreds of them arrive together when a server fails.
     */
    public static boolean accepts(Ask ask) {
        return switch (ask) {
            case Ask.Of(Query query) ->
                    query instanceof Query.ShowVolume
                            || query instanceof Query.ReadVolume
                            || query instanceof Query.ReadSnapshot;
            case Ask.Decide(Command command) -> accepts(command);
            case Ask.Locate() -> false;
        };
    }

    private static boolean isPlainCreation(Command command) {
        return command instanceof Command.CreateVolume creation && creation.settings().isEmpty();
    }
}
