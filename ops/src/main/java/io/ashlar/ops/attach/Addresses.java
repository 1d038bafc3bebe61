package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.VolumeView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Lists the NBD addresses at which clients can reach a volume. */
public final class Addresses {

    private Addresses() {}

    /**
     * The NBD addresses of all live servers, with the volume's coordinator first.
     *
     * @throws StorageException {@code UNAVAILABLE} if no server is alive
     */
    public static List<HostPort> of(VolumeView view, List<ServerRow> servers) {
        return of(view.volume().lease().holder().map(Holder::server), servers);
    }

    /** The NBD addresses of all live servers, with the given coordinator first. */
    public static List<HostPort> of(Optional<ServerId> coordinator, List<ServerRow> servers) {
        List<HostPort> addresses =
                servers.stream()
                        .filter(server -> server.state() == ServerState.ALIVE)
                        .sorted(
                                Comparator.comparing(
                                        server -> !coordinator.equals(Optional.of(server.id()))))
                        .map(ServerRow::nbdAddress)
                        .toList();
        if (addresses.isEmpty()) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no server is alive");
        }
        return addresses;
    }
}
