package io.ashlar.ops.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.time.Duration;
import java.util.List;

/**
 * Controls the kernel's NBD driver through its generic netlink family "nbd" (linux/nbd-netlink.h).
 * Not thread-safe.
 */
final class NbdDriver implements AutoCloseable {

    private static final int CONTROL_FAMILY = 16;
    private static final int GET_FAMILY = 3;
    private static final int FAMILY_ID = 1;
    private static final int FAMILY_NAME = 2;
    private static final int GROUPS = 7;
    private static final int GROUP_NAME = 1;
    private static final int GROUP_ID = 2;

    private static final int CONNECT = 1;
    private static final int DISCONNECT = 2;
    private static final int RECONFIGURE = 3;
    private static final int LINK_DEAD = 4;
    private static final int STATUS = 5;

    private static final int DEVICE_LIST = 9;
    private static final int DEVICE_INDEX = 1;
    private static final int DEVICE_CONNECTED = 2;

    /** The maximum number of connections per device. More would not make a volume faster. */
    static final int MAX_LINKS = 16;

    private static final int EPERM = -1;
    private static final int ENOENT = -2;
    private static final int EBUSY = -16;
    private static final int EINVAL = -22;

    private final Netlink requests;
    private final Netlink notifications;
    private final int family;

    private NbdDriver(Netlink requests, Netlink notifications, int family) {
        this.requests = requests;
        this.notifications = notifications;
        this.family = family;
    }

    /**
     * Looks up the driver and subscribes to its dead-link notifications.
     *
     * @throws StorageException {@code UNAVAILABLE} if the driver is not loaded
     */
    static NbdDriver open() {
        Netlink requests = Netlink.open();
        Netlink notifications = Netlink.open();
        try {
            return open(requests, notifications);
        } catch (StorageException e) {
            requests.close();
            notifications.close();
            throw e;
        }
    }

    private static NbdDriver open(Netlink requests, Netlink notifications) {
        Netlink.Outcome found =
                requests.request(
                        CONTROL_FAMILY, GET_FAMILY, Attributes.NONE.with(FAMILY_NAME, "nbd"));
        if (found.error() == ENOENT) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "the kernel's NBD driver is not loaded; run 'modprobe nbd'");
        }
        check(found.error(), "look up the NBD driver");
        Attributes known = found.answers().getFirst().attributes();
        for (Attributes group : known.nested(GROUPS).each()) {
            if (group.text(GROUP_NAME).orElse("").equals("nbd_mc_group")) {
                notifications.join(group.number(GROUP_ID).orElseThrow());
            }
        }
        return new NbdDriver(requests, notifications, known.number(FAMILY_ID).orElseThrow());
    }

    /**
     * Attaches a device, using sockets that have completed the NBD handshake. Returns false if it
     * is attached already.
     */
    boolean attach(NbdDevice device, DeviceSettings settings, List<Integer> sockets) {
        return succeeds(
                CONNECT,
                DeviceRequests.attach(device, settings, sockets),
                EBUSY,
                "attach " + device);
    }

    /**
     * Offers a replacement for a dead connection. Returns false if the device is not attached. If
     * no connection is dead, the driver does not take the socket.
     */
    boolean offer(NbdDevice device, DeviceSettings settings, int socket) {
        return reconfigure(
                DeviceRequests.offer(device, settings, socket), "add a connection to " + device);
    }

    /**
     * Resizes a device. Blocks until all requests in flight have completed. Returns false if it is
     * not attached.
     */
    boolean resize(NbdDevice device, DeviceSettings settings) {
        return reconfigure(DeviceRequests.resize(device, settings), "resize " + device);
    }

    /**
     * Whether a device is attached. Unlike {@code attached}, it returns false for a device that was
     * detached but is still open.
     */
    boolean isConfigured(NbdDevice device, String identity) {
        return reconfigure(DeviceRequests.probe(device, identity), "query " + device);
    }

    /** Returns false if the device is not attached. */
    private boolean reconfigure(Attributes what, String purpose) {
        return succeeds(RECONFIGURE, what, EINVAL, purpose);
    }

    /** Sends a request. Returns false after the error {@code expected}, and throws any other. */
    private boolean succeeds(int command, Attributes what, int expected, String purpose) {
        int error = requests.request(family, command, what).error();
        if (error != expected) {
            check(error, purpose);
        }
        return error != expected;
    }

    /** Disconnects a device. Waiting requests fail. */
    void detach(NbdDevice device) {
        check(
                requests.request(family, DISCONNECT, DeviceRequests.of(device)).error(),
                "detach " + device);
    }

    /** Whether the device is attached, or was detached but is still open. */
    boolean attached(NbdDevice device) {
        Netlink.Outcome outcome = requests.request(family, STATUS, DeviceRequests.of(device));
        check(outcome.error(), "query " + device);
        return outcome.answers().stream()
                .flatMap(answer -> answer.attributes().nested(DEVICE_LIST).each().stream())
                .anyMatch(one ->
                        one.number(DEVICE_INDEX).orElse(-1) == device.index()
                                && one.number(DEVICE_CONNECTED).orElse(0) != 0);
    }

    /**
     * Waits for dead-link notifications for a device, up to a timeout.
     *
     * @return the number of failed connections; if notifications were lost, at least {@code
     *     MAX_LINKS}
     */
    int awaitDeadLinks(NbdDevice device, Duration limit) {
        int dead = 0;
        List<NetlinkMessage> received = notifications.await(limit);
        while (!received.isEmpty()) {
            for (NetlinkMessage message : received) {
                dead += deadLinks(device, message);
            }
            received = notifications.await(Duration.ZERO);
        }
        return dead;
    }

    private static int deadLinks(NbdDevice device, NetlinkMessage message) {
        return switch (message) {
            case NetlinkMessage.Generic(int _, int _, int command, Attributes what)
                    when command == LINK_DEAD
                            && what.number(DeviceRequests.INDEX).orElse(-1) == device.index() ->
                    1;
            case NetlinkMessage.Lost _ -> MAX_LINKS;
            case NetlinkMessage.Generic _, NetlinkMessage.Ack _ -> 0;
        };
    }

    private static void check(int error, String what) {
        if (error == EPERM) {
            throw new StorageException(
                    ErrorCode.INVALID, "only root may " + what + " (CAP_SYS_ADMIN)");
        }
        if (error < 0) {
            throw new StorageException(
                    ErrorCode.IO,
                    "the kernel failed to %s: %s; see dmesg".formatted(what, Libc.error(error)));
        }
    }

    @Override
    public void close() {
        requests.close();
        notifications.close();
    }
}
