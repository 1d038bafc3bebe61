package io.ashlar.ops.attach;

import java.util.List;

/**
 * Builds the netlink attributes of requests to the kernel's NBD driver (linux/nbd-netlink.h).
 *
 * <p>The request that replaces a connection does not include the device size, because that could
 * deadlock. The driver applies the size first, and if the size has changed, Linux 6.9 and later
 * waits for all I/O in flight. Some of that I/O is waiting for the replacement connection, which
 * the driver would add only afterwards.
 */
final class DeviceRequests {

    static final int INDEX = 1;
    private static final int SIZE_BYTES = 2;
    private static final int BLOCK_SIZE_BYTES = 3;
    private static final int TIMEOUT = 4;
    private static final int SERVER_FLAGS = 5;
    private static final int SOCKETS = 7;
    private static final int DEAD_CONN_TIMEOUT = 8;
    private static final int BACKEND_IDENTIFIER = 10;
    private static final int SOCK_ITEM = 1;
    private static final int SOCK_FD = 1;

    /**
     * The sector size. It matches that of qemu's disks, so that a partition table is valid with
     * both the kernel's driver and qemu.
     */
    private static final long SECTOR_BYTES = 512;

    private DeviceRequests() {}

    /** Configures a device that has no connections yet. */
    static Attributes attach(NbdDevice device, DeviceSettings settings, List<Integer> sockets) {
        return connected(device, settings, sockets)
                .with(SIZE_BYTES, settings.bytes())
                .with(BLOCK_SIZE_BYTES, SECTOR_BYTES)
                .with(SERVER_FLAGS, (long) settings.flags());
    }

    /** Adds a connection that replaces a dead one. */
    static Attributes offer(NbdDevice device, DeviceSettings settings, int socket) {
        return connected(device, settings, List.of(socket));
    }

    /** Sets the size. Send it only when no request is waiting for a connection. */
    static Attributes resize(NbdDevice device, DeviceSettings settings) {
        return probe(device, settings.identity()).with(SIZE_BYTES, settings.bytes());
    }

    /** An empty reconfiguration, which succeeds only on an attached device. */
    static Attributes probe(NbdDevice device, String identity) {
        return of(device).with(BACKEND_IDENTIFIER, identity);
    }

    /** Only selects a device. */
    static Attributes of(NbdDevice device) {
        return Attributes.NONE.with(INDEX, device.index());
    }

    private static Attributes connected(
            NbdDevice device, DeviceSettings settings, List<Integer> sockets) {
        Attributes items = Attributes.NONE;
        for (int socket : sockets) {
            items = items.with(SOCK_ITEM, Attributes.NONE.with(SOCK_FD, socket));
        }
        return probe(device, settings.identity())
                .with(TIMEOUT, settings.requestLimit().toSeconds())
                .with(DEAD_CONN_TIMEOUT, settings.deadLimit().toSeconds())
                .with(SOCKETS, items);
    }
}
