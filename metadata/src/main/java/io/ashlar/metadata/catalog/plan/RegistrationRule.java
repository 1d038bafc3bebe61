package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/** Refuses a server that advertises a bad address, or that duplicates another process. */
final class RegistrationRule {
    private RegistrationRule() {}

    /**
     * Checks the address that a server advertises to the others. With an unreachable one it would
     * count as alive and be assigned mirrors, but could serve none of them. Host names are not
     * resolved here: {@code Reachability} detects a bad name later. A server that is already
     * registered with this address may keep it, even if it breaks these rules, so that it can
     * restart after an upgrade.
     */
    static void checkAddress(TablesView tables, LeaderView leader, Command.RegisterServer c) {
        HostPort address = c.peerAddress();
        if (tables.servers().has(c.server(), known -> known.peerAddress().equals(address))) {
            return;
        }
        if (address.isWildcard() || address.port() == 0) {
            throw Refusal.invalid(
                    "server '%s' cannot be reached at %s, which is only an address to listen on: set the address for other servers with --advertise-peer HOST:PORT"
                            .formatted(c.server(), address));
        }
        if (address.isLoopback() && leader.allowsRemoteServers()) {
            throw Refusal.invalid(
                    "server '%s' advertises the loopback address %s, which other machines cannot reach: start it with --peer HOST:PORT, using its network address (the metadata group is at %s)"
                            .formatted(c.server(), address, String.join(" ", leader.peers())));
        }
        for (ServerRow other : tables.servers().rows()) {
            if (!other.id().equals(c.server())
                    && other.alive()
                    && same(other.peerAddress(), address)) {
                // This refusal is temporary, so two servers that swap addresses can both register
                // once their old sessions expire.
                throw Refusal.unavailable(
                        "server '%s' advertises %s, which is the address of server '%s', and that server is alive: give each server its own address with --peer HOST:PORT"
                                .formatted(c.server(), address, other.id()));
            }
        }
    }

    private static boolean same(HostPort one, HostPort other) {
        return one.port() == other.port() && one.host().equalsIgnoreCase(other.host());
    }

    /**
     * Refuses a duplicate process, such as one on a cloned virtual machine. The duplicate cannot
     * register while the original is alive. If it registers while the original is down, the
     * original is refused from then on, because the data on its devices is outdated. An offer
     * without generations is exempt.
     */
    static void checkNotDuplicate(TablesView tables, Command.RegisterServer c) {
        List<Command.OfferedDevice> versioned =
                c.devices().stream()
                        .filter(device -> !device.generation().equals(DeviceGeneration.NONE))
                        .toList();
        if (versioned.isEmpty() && !c.devices().isEmpty()) {
            return;
        }
        versioned.forEach(device -> checkGeneration(tables, c, device));
        tables.servers()
                .get(c.server())
                .filter(row -> row.alive() && row.nonce() != c.nonce())
                // Two processes cannot listen on one address, so the same address means a restart.
                .filter(row -> !row.peerAddress().equals(c.peerAddress()))
                .ifPresent(row -> {
                    throw new Refusal(
                            ErrorCode.HELD,
                            "server '%s' is already running at %s, so the process at %s is refused: if its machine is a clone, give it another name and empty directories"
                                    .formatted(c.server(), row.peerAddress(), c.peerAddress()));
                });
    }

    private static void checkGeneration(
            TablesView tables, Command.RegisterServer c, Command.OfferedDevice offered) {
        if (tables.devices()
                .has(offered.id(), row -> !offered.generation().isAtLeast(row.generation()))) {
            throw new Refusal(
                    ErrorCode.FENCED,
                    "another process of server '%s' has registered at %s with a copy of device %s, so the copy at %s is outdated: shut one of the two machines down for good"
                            .formatted(
                                    c.server(),
                                    tables.servers().require(c.server()).peerAddress(),
                                    offered.path(),
                                    c.peerAddress()));
        }
    }
}
