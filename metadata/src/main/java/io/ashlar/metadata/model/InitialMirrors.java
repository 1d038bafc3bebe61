package io.ashlar.metadata.model;

import io.ashlar.common.id.ServerId;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides whether new extents may start with fewer mirrors than their policy has. */
public final class InitialMirrors {

    private InitialMirrors() {}

    /**
     * Returns the number of mirrors to place now. It is below the policy's only if the missing
     * servers are merely down or in maintenance mode, and enough copies remain. Repair adds the
     * others when it can.
     *
     * @param available whether a server can take mirrors now
     */
    public static int of(
            VolumePolicy policy,
            List<ServerRow> servers,
            List<DeviceRow> devices,
            Predicate<ServerRow> available) {
        Set<ServerId> withDevice =
                devices.stream()
                        .filter(device -> device.online() && !device.draining())
                        .filter(policy::allowsClassOf)
                        .map(DeviceRow::server)
                        .collect(Collectors.toSet());
        List<ServerRow> eligible =
                servers.stream()
                        .filter(row -> !row.draining() && withDevice.contains(row.id()))
                        .toList();
        int now = failureDomains(policy, eligible.stream().filter(available));
        return now >= SlowDeviceLimits.requiredCopies(policy)
                        && failureDomains(policy, eligible.stream()) >= policy.mirrors()
                ? Math.min(now, policy.mirrors())
                : policy.mirrors();
    }

    private static int failureDomains(VolumePolicy policy, Stream<ServerRow> servers) {
        return (int) servers.map(policy::domainOf).distinct().count();
    }
}
