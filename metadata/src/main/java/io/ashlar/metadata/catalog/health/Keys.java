package io.ashlar.metadata.catalog.health;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.catalog.rules.KeyHolders;
import io.ashlar.metadata.model.FailureTolerance;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeFault;
import io.ashlar.metadata.model.VolumeRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Examines which servers have each master key. Results are cached, because volumes share keys. */
final class Keys {

    private final Map<ServerId, ServerReport> reports;
    private final Machines machines;
    private final Map<MasterId, Dependency> examined = new HashMap<>();

    Keys(Map<ServerId, ServerReport> reports, Machines machines) {
        this.reports = reports;
        this.machines = machines;
    }

    Dependency of(VolumeRow volume) {
        return KeyHolders.needed(volume).map(this::of).orElse(Dependency.NONE);
    }

    Dependency of(MasterId master) {
        return examined.computeIfAbsent(master, this::examine);
    }

    private Dependency examine(MasterId master) {
        Set<ServerId> unreported = new HashSet<>(machines.servers());
        unreported.removeAll(reports.keySet());
        Set<ServerId> holders = new HashSet<>(machines.servers());
        holders.removeIf(server -> !reports.getOrDefault(server, ServerReport.NONE).has(master));
        if (holders.isEmpty()) {
            return Dependency.of(
                    unreported.isEmpty()
                            ? VolumeFault.of(VolumeFault.Kind.NO_KEY, List.of(), master.name())
                            : VolumeFault.of(VolumeFault.Kind.UNREPORTED, unreported, ""));
        }
        return unreported.isEmpty()
                ? Dependency.of(machines.margin(holders, 1, FailureTolerance.Limit.KEY))
                : new Dependency(List.of(), Optional.empty());
    }
}
