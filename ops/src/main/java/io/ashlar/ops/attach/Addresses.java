package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.CoordinatorChoice;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.List;
import java.util.function.Predicate;

/** Lists the NBD addresses at which clients can reach a volume. */
public final class Addresses {
    private Addresses() {}

    /**
     * The NBD addresses of all live servers, in the order of {@link CoordinatorChoice} for a client
     * on this machine.
     *
     * @throws StorageException {@code UNAVAILABLE} if no server is alive
     */
    public static List<HostPort> of(VolumeView view, List<ServerRow> servers) {
        return of(CoordinatorChoice.of(view), servers, ClientMachine.local()::runs);
    }

    /**
     * The NBD addresses of all live servers, best first.
     *
     * @param local whether a server runs on the client's machine
     * @throws StorageException {@code UNAVAILABLE} if no server is alive
     */
    public static List<HostPort> of(
            CoordinatorChoice choice, List<ServerRow> servers, Predicate<ServerRow> local) {
        List<ServerRow> alive = servers.stream().filter(ServerRow::alive).toList();
        if (alive.isEmpty()) {
            throw new StorageException(ErrorCode.UNAVAILABLE, "no server is alive");
        }
        return choice.order(alive, local).stream().map(ServerRow::nbdAddress).toList();
    }
}
