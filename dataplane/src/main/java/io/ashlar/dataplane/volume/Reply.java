package io.ashlar.dataplane.volume;

import io.ashlar.common.error.ErrorCode;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The callback for an asynchronous result. Exactly one of the two methods is called, once.
 *
 * @param <T> the type of the result
 */
public interface Reply<T> {

    /** The operation succeeded. */
    void done(T result);

    /** The operation failed. The message names what failed and, if there is one, the remedy. */
    void failed(ErrorCode code, String message);

    /** Creates a reply from a success handler and a failure handler. */
    static <T> Reply<T> of(Consumer<T> onDone, BiConsumer<ErrorCode, String> onFailure) {
        return new Reply<>() {
            @Override
            public void done(T result) {
                onDone.accept(result);
            }

            @Override
            public void failed(ErrorCode code, String message) {
                onFailure.accept(code, message);
            }
        };
    }

    /** Creates a reply that passes a result to {@code next} and a failure to {@code whole}. */
    static <T> Reply<T> then(Consumer<T> next, Reply<?> whole) {
        return new Reply<>() {
            @Override
            public void done(T result) {
                next.accept(result);
            }

            @Override
            public void failed(ErrorCode code, String message) {
                whole.failed(code, message);
            }
        };
    }

    /** Returns a reply that may be called on any thread, and calls this one on a loop. */
    default Reply<T> on(Executor loop) {
        return of(
                result -> loop.execute(() -> done(result)),
                (code, message) -> loop.execute(() -> failed(code, message)));
    }
}
