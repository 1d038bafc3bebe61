package io.ashlar.ops.work;

import java.util.function.Function;

/** How the work of a {@link Task} has ended. */
public sealed interface Outcome<T> {

    /** The work has returned a value. */
    record Returned<T>(T value) implements Outcome<T> {}

    /** The work has thrown an exception or an error. */
    record Failed<T>(Throwable cause) implements Outcome<T> {}

    /** Returns the work's value, or one that describes its failure. */
    default T orElse(Function<Throwable, T> describe) {
        return switch (this) {
            case Returned<T>(T value) -> value;
            case Failed<T>(Throwable cause) -> describe.apply(cause);
        };
    }
}
