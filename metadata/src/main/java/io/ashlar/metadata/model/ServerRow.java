package io.ashlar.metadata.model;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.value.Copy;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A row of the servers table.
 *
 * @param id the key
 * @param identity a random id chosen when the server's directory is created, so that two machines
 *     cannot share a name
 * @param zone the failure domain; mirrors are spread over zones if there are enough
 * @param peerAddress the address to which other servers connect
 * @param nbdAddress the address to which clients connect
 * @param state the state of its session
 * @param nonce the random value that identifies the server's most recently registered process
 * @param draining whether all its mirrors are being moved elsewhere
 * @param maintenance its maintenance window, which may have expired
 * @param nvme where it accepts NVMe hosts; empty if it does not
 */
public record ServerRow(
        ServerId id,
        UUID identity,
        String zone,
        HostPort peerAddress,
        HostPort nbdAddress,
        ServerState state,
        long nonce,
        boolean draining,
        Optional<MaintenanceWindow> maintenance,
        Optional<NvmePort> nvme) {

    /** Whether the server has a session. */
    public boolean alive() {
        return state == ServerState.ALIVE;
    }

    /** Whether the server has a maintenance window that has not expired. */
    public boolean inMaintenance() {
        return maintenance.isPresent() && !maintenance.get().expired();
    }

    /** Whether the server has a maintenance window that expired before the operator ended it. */
    public boolean maintenanceExpired() {
        return maintenance.isPresent() && maintenance.get().expired();
    }

    /**
     * Whether the server may be given new mirrors and leases: it is alive, and neither draining nor
     * in maintenance mode.
     */
    public boolean inService() {
        return alive() && !draining && !inMaintenance();
    }

    /** Returns a copy with this maintenance window. */
    public ServerRow withMaintenance(Optional<MaintenanceWindow> window) {
        return copy().with(ServerRow::maintenance, window).build();
    }

    /** Returns a copy with this session state. */
    public ServerRow withState(ServerState next) {
        return copy().with(ServerRow::state, next).build();
    }

    /** Returns a copy with this draining flag. */
    public ServerRow withDraining(boolean yes) {
        return copy().with(ServerRow::draining, yes).build();
    }

    /** Returns a copy with this NVMe port, or without one. */
    public ServerRow withNvme(Optional<NvmePort> port) {
        return copy().with(ServerRow::nvme, port).build();
    }

    private Copy<ServerRow> copy() {
        return Copy.of(ServerRow.class, this);
    }

    /**
     * Whether it has a machine's name, or advertises that to clients. Either may lack its domain.
     */
    public boolean runsOn(String machine) {
        String wanted = machine.toLowerCase(Locale.ROOT);
        return Stream.of(id.name(), nbdAddress.host())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .anyMatch(name ->
                        name.equals(wanted)
                                || name.startsWith(wanted + ".")
                                || wanted.startsWith(name + "."));
    }
}
