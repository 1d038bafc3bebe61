package io.ashlar.ops.cluster;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.function.Supplier;

/** Validates values that a user has given. */
public final class Arguments {

    private Arguments() {}

    /** Runs a parser or constructor, and turns its refusal into the error {@code INVALID}. */
    public static <T> T checked(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new StorageException(ErrorCode.INVALID, String.valueOf(e.getMessage()), e);
        }
    }
}
