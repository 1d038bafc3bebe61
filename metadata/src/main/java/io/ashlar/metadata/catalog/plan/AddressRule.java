package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.table.TablesView;

/**
 * Which address a server may give to the other servers. One that they cannot reach would be alive
 * for the group, get mirrors, and hold none of them. Names are not looked up: what a name leads to
 * shows when others connect ({@code Reachability}).
 */
final class AddressRule {

    private AddressRule() {}

    /**
     * Checks what a server gives. A server that has been registered with this address before keeps
     * it: whatever it may be worth, it must come back after an upgrade.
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
            throw new Refusal(
                    ErrorCode.INVALID,
                    "server '%s' cannot be reached at %s, which is only an address to listen on: set the address for other servers with --advertise-peer HOST:PORT"
                            .formatted(c.server(), address));
        }
        if (address.isLoopback() && leader.allowsRemoteServers()) {
            throw new Refusal(
                    ErrorCode.INVALID,
                    "server '%s' advertises the loopback address %s, which other machines cannot reach: start it with --peer HOST:PORT, using its network address (the metadata group is at %s)"
                            .formatted(c.server(), address, String.join(" ", leader.peers())));
        }
        tables.servers().rows().stream()
                .filter(other -> !other.id().equals(c.server()))
                .filter(other -> other.state() == ServerState.ALIVE)
                .filter(other -> same(other.peerAddress(), address))
                .findFirst()
                .ifPresent(other -> {
                    // Two that have swapped their addresses both come in when the sessions of
                    // their last processes are over.
                    throw new Refusal(
                            ErrorCode.UNAVAILABLE,
                            "server '%s' advertises %s, which is the address of server '%s', and that server is alive: give each server its own address with --peer HOST:PORT"
                                    .formatted(c.server(), address, other.id()));
                });
    }

    private static boolean same(HostPort one, HostPort other) {
        return one.port() == other.port() && one.host().equalsIgnoreCase(other.host());
    }
}
