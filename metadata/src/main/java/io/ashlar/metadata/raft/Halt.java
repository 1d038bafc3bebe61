package io.ashlar.metadata.raft;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops a peer that can no longer be trusted, for example because an event could not be applied or
 * Ratis has closed the server. If it kept running, such a peer would count towards majorities and
 * answer from tables that do not match the log.
 */
@FunctionalInterface
public interface Halt {

    /** The exit status of a halted process. */
    int STATUS = 70;

    /** Ends the process at once, without shutdown hooks. A supervisor is expected to restart it. */
    Halt PROCESS =
            (reason, cause) -> {
                Logger log = LoggerFactory.getLogger(Halt.class);
                log.error("halting: {}", reason, cause);
                Runtime.getRuntime().halt(STATUS);
            };

    /** Halts the peer. May be called more than once, from any thread. */
    void now(String reason, Throwable cause);
}
