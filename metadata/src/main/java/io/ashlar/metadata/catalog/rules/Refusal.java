package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;
import java.util.Optional;

/**
 * The exception that rejects a command during its validation. The catalog catches it, and sends the
 * client an error reply with its code and message.
 */
public final class Refusal extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode code;
    private final String reason;

    public Refusal(ErrorCode code, String reason) {
        // This is an expected outcome, so it needs no stack trace.
        super(reason, null, false, false);
        this.code = code;
        this.reason = reason;
    }

    public Answer.Rejected answer() {
        return new Answer.Rejected(code, reason);
    }

    /** Throws a refusal with this answer, if there is one. */
    public static void throwIfPresent(Optional<Answer.Rejected> answer) {
        answer.ifPresent(why -> throwIfPresent(why.code(), Optional.of(why.message())));
    }

    /** Throws a refusal for this reason, if there is one. */
    public static void throwIfPresent(ErrorCode code, Optional<String> reason) {
        if (reason.isPresent()) {
            throw new Refusal(code, reason.get());
        }
    }

    public static Refusal invalid(String reason) {
        return new Refusal(ErrorCode.INVALID, reason);
    }

    public static Refusal conflict(String reason) {
        return new Refusal(ErrorCode.CONFLICT, reason);
    }

    public static Refusal notFound(String reason) {
        return new Refusal(ErrorCode.NOT_FOUND, reason);
    }

    public static Refusal inUse(String reason) {
        return new Refusal(ErrorCode.IN_USE, reason);
    }

    public static Refusal unavailable(String reason) {
        return new Refusal(ErrorCode.UNAVAILABLE, reason);
    }

    public static Refusal alreadyExists(String reason) {
        return new Refusal(ErrorCode.ALREADY_EXISTS, reason);
    }
}
