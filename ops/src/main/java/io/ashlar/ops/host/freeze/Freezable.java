package io.ashlar.ops.host.freeze;

import io.ashlar.common.id.PublishedName;
import io.ashlar.ops.attach.NbdDevice;
import java.util.List;
import java.util.Optional;

/**
 * A volume that this machine owns, and what uses it.
 *
 * @param grant the export, under the name that this machine has chosen, which selects the hook
 * @param user the arguments with which the script freezes the volume's user; none if it cannot
 */
public record Freezable(PublishedName grant, long volumeId, List<String> user) {

    /** Returns the volume of a block device, if the export is a grant. */
    public static Optional<Freezable> ofDevice(String export, long volumeId, NbdDevice device) {
        return PublishedName.of(export)
                .map(grant -> new Freezable(grant, volumeId, List.of("device", device.toString())));
    }

    /**
     * Returns the volume of a process, which runs the guest with this UUID unless that is empty.
     */
    public static Optional<Freezable> ofProcess(String export, long volumeId, String guest) {
        return PublishedName.of(export)
                .map(grant ->
                        new Freezable(
                                grant,
                                volumeId,
                                guest.isEmpty() ? List.of() : List.of("guest", guest)));
    }
}
