package io.ashlar.dataplane.nbd.protocol;

import io.ashlar.dataplane.volume.Allocation;
import java.util.List;

/**
 * How a range begins in one metadata context.
 *
 * @param id of the context in the session
 * @param context its name
 * @param runs from the range's start, perhaps not to its end
 */
public record ContextStatus(int id, String context, List<Allocation> runs) {

    /** NBD_STATE_* of {@code base:allocation}. */
    private static final int HOLE = 1;

    private static final int ZERO = 2;

    /** As {@code qemu:dirty-bitmap:} has it; with {@link #ZERO} if it reads as zeros now. */
    private static final int CHANGED = 1;

    public int flags(Allocation run) {
        boolean allocation = context.equals(ContextRequest.ALLOCATION);
        return switch (run.kind()) {
            case DATA -> allocation ? 0 : CHANGED;
            case ZERO -> allocation ? ZERO : CHANGED | ZERO;
            case HOLE -> allocation ? HOLE | ZERO : 0;
        };
    }
}
