package io.ashlar.common.id;

import java.util.UUID;

/**
 * A block device or a process that asks to become a volume's owner.
 *
 * @param host the host name of its machine
 * @param machine stays the same when that machine reboots
 * @param boot changes when it reboots, which proves that its earlier devices are gone
 * @param device its name on that machine, such as {@code nbd0} or {@code qemu-io[4711]}
 * @param request the same for all repetitions of one request
 * @param guest the UUID of the virtual machine that it runs; empty if it runs none
 */
public record Opener(
        String host, UUID machine, UUID boot, String device, UUID request, String guest) {
    /** Whether both are one device, with no reboot in between. */
    public boolean isSameDevice(Opener other) {
        return machine.equals(other.machine)
                && boot.equals(other.boot)
                && device.equals(other.device);
    }

    /** Whether the existence of this opener proves that an earlier one is gone. */
    public boolean succeeds(Opener earlier) {
        return machine.equals(earlier.machine)
                && (!boot.equals(earlier.boot) || device.equals(earlier.device));
    }
}
