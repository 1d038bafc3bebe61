package io.ashlar.common.objects;

import java.util.Objects;
import java.util.stream.Stream;

/**
 * Among the causes of a failed request, shows that repeating it cannot help: the store's address,
 * credentials or permissions are wrong.
 */
public final class StoreRefusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StoreRefusal(Throwable cause) {
        super(cause);
    }

    /** Whether a failure has such a cause. */
    public static boolean caused(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(StoreRefusal.class::isInstance);
    }
}
