package io.ashlar.metadata.model;

import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.MirrorId;
import java.util.List;

/**
 * The part of a {@link ServerLoad} that says which of the server's mirrors a takeover can use.
 *
 * @param checked the open devices that this process has checked for a rollback
 * @param hung the devices that have stopped completing requests
 * @param suspects the mirrors that may have lost unflushed writes, in the order of their ids; the
 *     first {@link #MAX_SUSPECTS} if there are more
 * @param damaged at most {@link DamagedPage#MAX_REPORTED} of the pages with known bad blocks
 */
public record DeviceChecks(
        List<DeviceId> checked,
        List<DeviceId> hung,
        List<MirrorId> suspects,
        List<DamagedPage> damaged) {

    /** The maximum number of suspect mirrors in a report, which bounds the size of a heartbeat. */
    public static final int MAX_SUSPECTS = 16_384;

    /** Copies the lists. */
    public DeviceChecks {
        checked = List.copyOf(checked);
        hung = List.copyOf(hung);
        suspects = List.copyOf(suspects);
        damaged = List.copyOf(damaged);
    }

    /** Creates the checks of a server without bad blocks. */
    public DeviceChecks(List<DeviceId> checked, List<DeviceId> hung, List<MirrorId> suspects) {
        this(checked, hung, suspects, List.of());
    }

    /** Whether the mirror would be listed if it were suspect. */
    public boolean covers(MirrorId mirror) {
        return isComplete() || mirror.value() <= suspects.getLast().value();
    }

    /** Whether all suspect mirrors are listed. */
    public boolean isComplete() {
        return suspects.size() < MAX_SUSPECTS;
    }
}
