package io.ashlar.metadata.catalog.plan;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.Refusal;
import io.ashlar.metadata.model.DeviceGeneration;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.table.TablesView;
import java.util.List;

/**
 * Refuses the registration of a duplicate server process, such as one on a cloned virtual machine.
 * The duplicate cannot register while the original is alive. If the duplicate registers while the
 * original is down, the original is refused from then on, because the data on its devices is
 * outdated.
 */
final class DuplicateRule {
    private DuplicateRule() {}

    /**
     * Checks a registration. Earlier versions register devices without generations and do not wait
     * for a session to expire, so they are exempt.
     */
    static void check(TablesView tables, Command.RegisterServer c) {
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
                .filter(row -> row.state() == ServerState.ALIVE && row.nonce() != c.nonce())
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
                .get(offered.id())
                .filter(row -> !offered.generation().isAtLeast(row.generation()))
                .isPresent()) {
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
