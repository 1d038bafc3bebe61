package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.table.TablesView;

/**
 * Validates the address that a server advertises to the other servers. With an unreachable address
 * the server would count as alive and be assigned mirrors, but could serve none of them. Host names
 * are not resolved here: {@code Reachability} detects a bad name later, when other servers fail to
 * connect.
 */
final class AddressRule {
    private AddressRule() {}

    /**
     * Checks the advertised address. A server that is already registered with this address may keep
     * it, even if it breaks these rules, so that it can restart after an upgrade.
     */
    static void check(TablesView tables, LeaderView leader, Command.RegisterServer c) {
        HostPort address = c.peerAddress();
        if (tables.servers()
                .get(c.server())
                .filter(known -> known.peerAddress().equals(address))
                .isPresent()) {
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
        tables.servers().rows().stream()
                .filter(other -> !other.id().equals(c.server()))
                .filter(other -> other.state() == ServerState.ALIVE)
                .filter(other -> same(other.peerAddress(), address))
                .findFirst()
                .ifPresent(other -> {
                    // This refusal is temporary, so two servers that swap addresses can both
                    // register once their old sessions expire.
                    throw Refusal.unavailable(
                            "server '%s' advertises %s, which is the address of server '%s', and that server is alive: give each server its own address with --peer HOST:PORT"
                                    .formatted(c.server(), address, other.id()));
                });
    }

    private static boolean same(HostPort one, HostPort other) {
        return one.port() == other.port() && one.host().equalsIgnoreCase(other.host());
    }
}
