package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.TextFile;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Detects the defaults of {@code --name} and {@code --address}, without sending a packet. */
public final class ThisMachine {

    private ThisMachine() {}

    /** Returns the host name without its domain. */
    public static String name() {
        return TextFile.read(Path.of("/proc/sys/kernel/hostname"))
                .lines()
                .getFirst()
                .replaceFirst("\\..*", "")
                .toLowerCase(Locale.ROOT);
    }

    /**
     * Returns the machine's only address. The default route is no guide, because it may lead to a
     * public network.
     */
    public static String address() {
        List<InetAddress> all = new ArrayList<>();
        try {
            for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
                if (link.isUp()) {
                    link.inetAddresses().forEach(all::add);
                }
            }
        } catch (SocketException e) {
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot list this machine's addresses (%s): add --address"
                            .formatted(Reason.of(e)),
                    e);
        }
        all.removeAll(AddressCheck.ofThisMachine().temporary());
        return only(all);
    }

    static String only(List<InetAddress> all) {
        List<InetAddress> usable =
                all.stream()
                        .filter(one -> !one.isLoopbackAddress() && !one.isLinkLocalAddress())
                        .toList();
        boolean hasIpv4 = usable.stream().anyMatch(Inet4Address.class::isInstance);
        List<String> found =
                usable.stream()
                        .filter(one -> !hasIpv4 || one instanceof Inet4Address)
                        .map(ThisMachine::text)
                        .toList();
        if (found.size() != 1) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "this machine has %s: give the one for the cluster with --address"
                            .formatted(
                                    found.isEmpty()
                                            ? "no network address"
                                            : "the addresses " + String.join(", ", found)));
        }
        return found.getFirst();
    }

    /** Formats an address without its IPv6 scope, which other machines do not share. */
    public static String text(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }
}
