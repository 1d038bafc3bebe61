package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Answer;

/**
 * Aborts the planning of a command with a rejection. It is always converted to an answer inside the
 * catalog.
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
}
