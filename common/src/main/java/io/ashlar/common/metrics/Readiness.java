package io.ashlar.common.metrics;

import java.util.Optional;

/** A daemon's readiness check, which tells a rolling update when it may stop the next daemon. */
public interface Readiness {

    /** The check of a daemon that is ready as soon as it has started. */
    Readiness ALWAYS = Optional::empty;

    /** Returns why the daemon is not ready; empty if it is. Thread-safe, and takes under 1 s. */
    Optional<String> obstacle();
}
