package io.ashlar.ops.testing;

import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A client whose requests a test can observe, refuse, block or answer itself. For example, {@code
 * on(Command.class).times(1).loseReply()}. The newest rule sees a request first. Thread-safe.
 */
public class FaultyClient implements ClusterAccess {

    private final Function<Object, Answer> group;
    private final List<Rule<?>> rules = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Forwards to a group, which stays open when this client is closed. */
    public FaultyClient(MetadataClient group) {
        this(request ->
                request instanceof Command command
                        ? group.submit(command)
                        : group.ask((Query) request));
    }

    /** Fails the test on any request that no rule answers. */
    public FaultyClient() {
        this(request -> fail("unexpected request: " + request));
    }

    private FaultyClient(Function<Object, Answer> group) {
        this.group = group;
    }

    /** Selects a type of command or query; {@code Object} selects all requests. */
    public final <R> Rule<R> on(Class<R> type) {
        return new Rule<>(type);
    }

    /** What happens to some requests. It applies once it has an action, and until it ends. */
    public final class Rule<R> {

        private final Class<R> type;
        private final AtomicLong seen = new AtomicLong();
        private long skipped;
        private long times = Long.MAX_VALUE;
        private BiFunction<R, Supplier<Answer>, Answer> action = (_, send) -> send.get();

        private Rule(Class<R> type) {
            this.type = type;
        }

        public Rule<R> skipping(long requests) {
            skipped = requests;
            return this;
        }

        public Rule<R> times(long requests) {
            times = requests;
            return this;
        }

        /** The action receives each request, and a supplier that sends it on. */
        public Rule<R> around(BiFunction<R, Supplier<Answer>, Answer> action) {
            this.action = action;
            rules.addFirst(this);
            return this;
        }

        public Rule<R> before(Consumer<R> observer) {
            return around((request, send) -> {
                observer.accept(request);
                return send.get();
            });
        }

        public Rule<R> after(BiConsumer<R, Answer> observer) {
            return around((request, send) -> {
                Answer answer = send.get();
                observer.accept(request, answer);
                return answer;
            });
        }

        public Rule<R> answer(Function<R, Answer> answer) {
            return around((request, _) -> answer.apply(request));
        }

        public Rule<R> refuse(ErrorCode code, String message) {
            return answer(_ -> new Answer.Rejected(code, message));
        }

        /** The request has no effect, and its sender gets no answer. */
        public Rule<R> loseRequest() {
            return answer(_ -> timeOut("no answer"));
        }

        /** The request takes effect, but its sender gets no answer. */
        public Rule<R> loseReply() {
            return after((_, _) -> timeOut("the reply was lost"));
        }

        /** Blocks the sender, even if it is interrupted, until the client is closed. */
        public Rule<R> hang() {
            return answer(_ -> {
                closed.join();
                return timeOut("no answer");
            });
        }

        /** Returns the number of requests of its type that have reached this rule. */
        public long seen() {
            return seen.get();
        }

        public void end() {
            rules.remove(this);
        }

        private Answer apply(Object request, Supplier<Answer> send) {
            long index = type.isInstance(request) ? seen.getAndIncrement() - skipped : -1;
            return index >= 0 && index < times
                    ? action.apply(type.cast(request), send)
                    : send.get();
        }
    }

    private static Answer timeOut(String message) {
        throw new StorageException(ErrorCode.UNAVAILABLE, message);
    }

    private Answer send(Object request, Iterator<Rule<?>> remaining) {
        return remaining.hasNext()
                ? remaining.next().apply(request, () -> send(request, remaining))
                : deliver(request);
    }

    /** Sends a request to the group, regardless of the rules. */
    Answer deliver(Object request) {
        return group.apply(request);
    }

    @Override
    public Answer submit(Command command) {
        // The API sends these in the background, so they would use up a fault at random.
        return send(
                command,
                (command instanceof Command.RecordAudit ? List.<Rule<?>>of() : rules).iterator());
    }

    @Override
    public Answer ask(Query query) {
        return send(query, rules.iterator());
    }

    @Override
    public Optional<TlsFiles> tls() {
        return Optional.empty();
    }

    /** Only ends the hangs, because each command closes its client and the next one uses it. */
    @Override
    public void close() {
        closed.complete(null);
    }
}
