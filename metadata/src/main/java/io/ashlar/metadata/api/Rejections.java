package io.ashlar.metadata.api;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.util.Optional;
import java.util.function.Supplier;

/** Handles the rejections of the metadata group on the caller's side. */
public final class Rejections {

    private Rejections() {}

    /** Returns the answer as the expected type, or throws if the answer is a rejection. */
    public static <A extends Answer> A expect(Answer answer, Class<A> expected) {
        if (answer instanceof Answer.Rejected(ErrorCode code, String message)) {
            throw new StorageException(code, message);
        }
        return expected.cast(answer);
    }

    /**
     * Returns a request's result; empty if it is refused because of a version. A leader of release
     * 0.3.0 does that while one of its peers has not answered.
     */
    public static <T> Optional<T> ifSupported(Supplier<T> request) {
        return StorageException.unless(ErrorCode.WRONG_VERSION, request);
    }

    /** Returns the refusal to delete a protected volume. */
    public static Answer.Rejected ofProtectedVolume(String name) {
        return new Answer.Rejected(
                ErrorCode.CONFLICT,
                "volume '%s' is protected from deletion: run 'ashlar volume unprotect %s' first"
                        .formatted(name, name));
    }

    /** Whether an answer is a rejection with this code. */
    public static boolean is(Answer answer, ErrorCode code) {
        return answer instanceof Answer.Rejected rejected && rejected.code() == code;
    }
}
