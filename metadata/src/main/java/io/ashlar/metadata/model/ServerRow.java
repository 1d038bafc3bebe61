package io.ashlar.metadata.model;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ServerId;
import java.util.UUID;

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
 */
public record ServerRow(
        ServerId id,
        UUID identity,
        String zone,
        HostPort peerAddress,
        HostPort nbdAddress,
        ServerState state,
        long nonce,
        boolean draining) {

    /** Returns a copy with this session state. */
    public ServerRow withState(ServerState next) {
        return new ServerRow(id, identity, zone, peerAddress, nbdAddress, next, nonce, draining);
    }

    /** Returns a copy with this draining flag. */
    public ServerRow withDraining(boolean yes) {
        return new ServerRow(id, identity, zone, peerAddress, nbdAddress, state, nonce, yes);
    }
}
