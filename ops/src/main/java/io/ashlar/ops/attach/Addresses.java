package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.CoordinatorChoice;
import io.ashlar.metadata.model.Publications;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeView;
import java.util.Comparator;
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
     * Like {@link #of(VolumeView, List)}, for a client that stays attached. Unless it shares the
     * volume, a server on its machine comes first. The lease and a mirror then follow it there.
     *
     * @param local whether a server runs on the client's machine
     */
    public static List<HostPort> forOwner(
            VolumeView view, List<ServerRow> servers, Predicate<ServerRow> local) {
        boolean shared =
                view.volume().isShared()
                        || view.volume().publications().rows().stream()
                                .anyMatch(Publications.Publication::shared);
        CoordinatorChoice choice = CoordinatorChoice.of(view);
        return shared ? of(choice, servers, local) : localFirst(choice, servers, local);
    }

    static List<HostPort> localFirst(
            CoordinatorChoice choice, List<ServerRow> servers, Predicate<ServerRow> local) {
        List<HostPort> nearby =
                servers.stream()
                        .filter(local.and(ServerRow::inService))
                        .map(ServerRow::nbdAddress)
                        .toList();
        return of(choice, servers, local).stream()
                .sorted(Comparator.comparing(address -> !nearby.contains(address)))
                .toList();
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
