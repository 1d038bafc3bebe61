package io.ashlar.dataplane.volume;

import io.ashlar.common.error.ErrorCode;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Where an asynchronous result goes: exactly one of the two methods is called, once.
 *
 * @param <T> the result
 */
public interface Reply<T> {

    /** It worked. */
    void done(T result);

    /** It did not; the message names the thing and, where there is one, the remedy. */
    void failed(ErrorCode code, String message);

    /** Made of what is done in either case. */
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

    /** Goes on with what is done; a failure is that of {@code whole}. */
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
}
