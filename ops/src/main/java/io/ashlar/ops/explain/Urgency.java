package io.ashlar.ops.explain;

import io.ashlar.common.api.Internal;

/** How urgently a finding needs attention, the most urgent first. */
public enum Urgency {
    /** Client I/O is blocked, or data was lost. */
    STOPPED,
    /** The state could not be found out. */
    @Internal
    UNKNOWN,
    /** One more failure would block I/O or lose data. */
    AT_RISK,
    /** Fewer mirrors than configured are usable, but more than one. */
    DEGRADED,
    /** Informational; no action is needed. */
    NOTICE,
    /** No problem. */
    HEALTHY
}
