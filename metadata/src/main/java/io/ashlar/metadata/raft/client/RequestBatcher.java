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
 * Sends the requests of many threads in one call: whatever has gathered while the last one was
 * under way. Nobody waits for company. The caller who has waited longest sends, within its own time
 * limit, so requests go in the order in which they came. Thread-safe.
 */
public final class RequestBatcher<T> {

    /** Requests in one call. */
    static final int MAX_BATCH = 64;

    private final Function<List<T>, List<Reply>> call;
    private final ReentrantLock lock = new ReentrantLock();

    /** The first one sends; those that it has sent stay until they have their replies. */
    private final Deque<Caller> waiting = new ArrayDeque<>();

    private final class Caller {
        final T request;
        final Condition turn = lock.newCondition();
        boolean released;

        /** Of one that is released; empty if it has to go alone. */
        Optional<Reply> reply = Optional.empty();

        Caller(T request) {
            this.request = request;
        }
    }

    /**
     * Nobody waits yet.
     *
     * @param call sends requests, and returns the replies to the first ones, at least to one
     */
    public RequestBatcher(Function<List<T>, List<Reply>> call) {
        this.call = call;
    }

    /**
     * Waits for a request's reply.
     *
     * @return empty if it is to be sent alone; it may have had its effect already
     * @throws StorageException as this caller's own call does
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

    /** What the caller is to send; nothing if another one has released it. */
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
     * Without replies all are released: else each would wait for the limits of all before it. So
     * they are by a leader that takes one at a time: alone they go side by side.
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
     * Whether a command may travel with others. No peer keeps the replies to a batch, so after a
     * lost one it is planned again. That must do no harm: a deletion by name would hit the next
     * volume of that name.
     */
    public static boolean accepts(Command command) {
        return command instanceof Command.CreateVolume
                || command instanceof Command.ReleaseLease
                || (command instanceof Command.AcquireLease acquire && !acquire.force());
    }

    /** Whether a question may: those about one volume come by the hundred when a server dies. */
    public static boolean accepts(Ask ask) {
        return switch (ask) {
            case Ask.Of(Query query) ->
                    query instanceof Query.ShowVolume || query instanceof Query.ReadVolume;
            case Ask.Decide(Command command) -> accepts(command);
            case Ask.Locate(), Ask.Abilities() -> false;
        };
    }
}
