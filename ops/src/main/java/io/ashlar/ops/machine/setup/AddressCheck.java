package io.ashlar.ops.machine.setup;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TextFile;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds addresses of this machine that work today, but not for other machines or not for long.
 *
 * @param temporary the IPv6 addresses that the kernel replaces within days (RFC 8981)
 */
public record AddressCheck(Set<InetAddress> temporary) {

    private static final Path IPV6_ADDRESSES = Path.of("/proc/net/if_inet6");
    private static final int TEMPORARY_FLAG = 0x01;

    public static AddressCheck ofThisMachine() {
        return parse(
                Files.exists(IPV6_ADDRESSES) ? TextFile.read(IPV6_ADDRESSES).lines() : List.of());
    }

    /**
     * A line has the address, the interface's index, the prefix length, the scope and the flags.
     */
    static AddressCheck parse(List<String> lines) {
        return new AddressCheck(
                lines.stream()
                        .filter(line -> !line.isBlank())
                        .map(line -> line.strip().split(" +", -1))
                        .filter(fields -> (Integer.parseInt(fields[4], 16) & TEMPORARY_FLAG) != 0)
                        .map(fields ->
                                InetAddress.ofLiteral(fields[0].replaceAll("(.{4})(?!$)", "$1:")))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    /** Returns why a member must not use this IP address or name, if there is a reason. */
    public Optional<String> problem(String address) {
        try {
            return problem(address, List.of(InetAddress.getAllByName(address)));
        } catch (UnknownHostException _) {
            return Optional.of("the name '%s' does not resolve on this machine".formatted(address));
        }
    }

    Optional<String> problem(String address, List<InetAddress> resolved) {
        InetAddress used = resolved.getFirst();
        if (used.isLoopbackAddress() && !new HostPort(address, 0).isLoopback()) {
            return Optional.of(
                    "the name '%s' resolves to the loopback address %s, probably in /etc/hosts, so the other machines cannot reach the daemons"
                            .formatted(address, ThisMachine.text(used)));
        }
        return Optional.of(
                        "%s is a temporary IPv6 address, which disappears within days"
                                .formatted(ThisMachine.text(used)))
                .filter(_ -> temporary.contains(used));
    }
}
