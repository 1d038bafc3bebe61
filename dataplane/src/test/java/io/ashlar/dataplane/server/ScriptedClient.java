package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.fail;

import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A metadata client whose requests a test observes or answers. The newest rule sees a request
 * first.
 */
public final class ScriptedClient implements MetadataClient {

    /** Fails the test on any request. */
    public static final ScriptedClient NONE =
            new ScriptedClient(request -> fail("unexpected request: " + request), () -> {});

    private final Function<Object, Answer> answers;
    private final Runnable close;

    private ScriptedClient(Function<Object, Answer> answers, Runnable close) {
        this.answers = answers;
        this.close = close;
    }

    /** Forwards all calls to a group. */
    public static ScriptedClient around(MetadataClient group) {
        return new ScriptedClient(
                request ->
                        request instanceof Command command
                                ? group.submit(command)
                                : group.ask((Query) request),
                group::close);
    }

    /** Returns a client that answers this type of request itself; {@code Object} selects all. */
    public <R> ScriptedClient answer(Class<R> type, Function<R, Answer> answer) {
        return new ScriptedClient(
                request ->
                        type.isInstance(request)
                                ? answer.apply(type.cast(request))
                                : answers.apply(request),
                close);
    }

    /**
     * Returns a client that first shows such a request to an observer, which may block or throw.
     */
    public <R> ScriptedClient before(Class<R> type, Consumer<R> observer) {
        return answer(
                type,
                request -> {
                    observer.accept(request);
                    return answers.apply(request);
                });
    }

    @Override
    public Answer submit(Command command) {
        return answers.apply(command);
    }

    @Override
    public Answer ask(Query query) {
        return answers.apply(query);
    }

    @Override
    public void close() {
        close.run();
    }
}
