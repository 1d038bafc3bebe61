package io.ashlar.metadata.model;

import io.ashlar.common.config.HostPort;
import java.util.Locale;
import java.util.Optional;

/**
 * An external source, with what a runner or an operator must know of its volume.
 *
 * @param volumeName empty if the volume is gone
 * @param runnerName the runner that has claimed the source; empty if that has no session
 * @param coordinator the NBD address of the volume's lease holder, if that is alive
 * @param epoch the epoch of the volume's lease
 */
public record SourceStatus(
        SourceRow row,
        State state,
        String volumeName,
        long extentBytes,
        String runnerName,
        Optional<HostPort> coordinator,
        long epoch) {

    /** The states of a source. */
    public enum State {
        /** No runner serves it yet. Reads of data that has not been copied wait. */
        WAITING,
        COPYING,
        /** Its runner has reported a failure. Reads of data that has not been copied wait. */
        FAILING,
        /** The volume no longer needs it, but the backup's hold has not been released. */
        ENDED;

        /** Returns its name in output. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the volume's name, or {@code ~ID} if it is gone. */
    public String label() {
        return volumeName.isEmpty() ? "~" + row.volume().value() : volumeName;
    }
}
