package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.event.LeaseBasis;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.Lease;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.ServerVolume;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides when a lease may be granted to another process. */
public final class LeaseRule {

    private LeaseRule() {}

    /** Returns the reason why the lease is available, or empty if a live process holds it. */
    public static Optional<LeaseBasis> basis(TablesView tables, Lease lease) {
        return Stream.of(LeaseBasis.FREE, LeaseBasis.EXPIRED, LeaseBasis.REPLACED)
                .filter(basis -> holds(tables, lease, basis))
                .findFirst();
    }

    /** Whether this reason for a grant holds. The applier repeats this check. */
    public static boolean holds(TablesView tables, Lease lease, LeaseBasis basis) {
        if (basis == LeaseBasis.FORCED) {
            return true;
        }
        if (lease.holder().isEmpty()) {
            return basis == LeaseBasis.FREE;
        }
        Holder holder = lease.holder().get();
        ServerRow server = tables.servers().require(holder.server());
        return switch (basis) {
            case FREE -> false;
            case EXPIRED -> server.state() == ServerState.EXPIRED;
            case REPLACED -> server.nonce() != holder.nonce();
            case FORCED -> true;
        };
    }

    /** Whether a process is the one that its server registered last. */
    public static boolean current(TablesView tables, Holder holder) {
        return tables.servers().has(holder.server(), row -> row.nonce() == holder.nonce());
    }

    /** Whether a process is the current one of its server, and its session has not expired. */
    public static boolean isLive(TablesView tables, Holder process) {
        return tables.servers()
                .has(process.server(), row -> row.alive() && row.nonce() == process.nonce());
    }

    /** Returns the volumes whose leases a server's current process holds. Reads them lazily. */
    public static Stream<VolumeRow> heldBy(TablesView tables, ServerId server) {
        return tables
                .table(Schema.HELD)
                .keys(ServerVolume.first(server), ServerVolume.last(server))
                .stream()
                .map(key -> tables.volumes().require(key.volume()))
                .filter(volume -> current(tables, volume.lease().holder().orElseThrow()));
    }

    /** Describes a volume's lease holder and its NBD address, for error messages. */
    public static String describeHolder(TablesView tables, VolumeRow volume) {
        Holder holder = volume.lease().holder().orElseThrow();
        ServerRow server = tables.servers().require(holder.server());
        return "volume '%s' is held by server '%s' (NBD at %s) in epoch %s"
                .formatted(volume.name(), server.id(), server.nbdAddress(), volume.lease().epoch());
    }
}
