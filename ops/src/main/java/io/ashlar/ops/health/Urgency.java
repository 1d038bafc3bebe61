package io.ashlar.ops.health;

import io.ashlar.metadata.model.Problem;
import io.ashlar.metadata.model.ProblemKind;

/** How urgently a finding needs attention, the most urgent first. */
public enum Urgency {
    /** Client I/O is blocked, or data was lost. */
    STOPPED,
    /** The state could not be found out. */
    UNKNOWN,
    /** One more failure would block I/O or lose data. */
    AT_RISK,
    /** Fewer mirrors than configured are usable, but more than one. */
    DEGRADED,
    /** Informational; no action is needed. */
    NOTICE,
    /** No problem. */
    HEALTHY;

    static Urgency of(Problem problem) {
        return of(problem.kind());
    }

    static Urgency of(ProblemKind kind) {
        return of(kind.id());
    }

    private static Urgency of(String kind) {
        return switch (ProblemKind.severityOf(kind)) {
            case STOPPED -> STOPPED;
            case UNKNOWN -> UNKNOWN;
            case AT_RISK -> AT_RISK;
            case DEGRADED -> DEGRADED;
            case NOTICE, ADVANCE_WARNING, REMINDER -> NOTICE;
        };
    }
}
