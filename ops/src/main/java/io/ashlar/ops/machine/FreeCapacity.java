package io.ashlar.ops.machine;

import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.DeviceRow;
import io.ashlar.metadata.model.InitialMirrors;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumePolicy;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The space for new volumes with one policy. Each mirror of an extent needs its own failure domain:
 * a server, or a zone if the policy has strict zones.
 *
 * @param availableBytes the total size of the volumes that fit without overcommitting a device
 * @param largestBytes the size of the largest volume within the devices' overcommit limit
 */
public record FreeCapacity(long availableBytes, long largestBytes) {

    public static final FreeCapacity NONE = new FreeCapacity(0, 0);

    /** The size of the largest volume that the metadata group accepts. */
    public static final long MAX_VOLUME_BYTES = 64L << 40;

    private static final long MIB = 1 << 20;
    private static final long EXTENT = VolumePolicy.DEFAULT_EXTENT;

    /** Computes it from a detailed list of servers. */
    public static FreeCapacity of(Answer.Servers servers, VolumePolicy policy) {
        Map<ServerId, String> domains = domains(servers, policy);

        Map<String, Long> unallocated = new HashMap<>();
        Map<String, Long> wholeExtents = new HashMap<>();
        Map<String, Long> largestExtent = new HashMap<>();
        for (int i = 0; i < servers.devices().size(); i++) {
            DeviceRow device = servers.devices().get(i);
            String domain = domains.get(device.server());
            if (domain != null && accepts(device, policy)) {
                long allocated = servers.usage().get(i).bytes();
                DeviceSpace space =
                        servers.spaceOf(device)
                                .orElse(new DeviceSpace(device.id(), 0, device.capacityBytes()));
                // Snapshots take space that no volume has allocated.
                long free = Math.min(space.usableBytes() - allocated, space.freeBytes());
                long allowed =
                        Math.max(0, DeviceRow.OVERCOMMIT * device.capacityBytes() - allocated);
                unallocated.merge(domain, Math.max(0, free), Long::sum);
                wholeExtents.merge(domain, allowed / EXTENT, Long::sum);
                largestExtent.merge(domain, Math.min(allowed, EXTENT), Math::max);
            }
        }
        int mirrors =
                InitialMirrors.of(
                        policy, servers.servers(), servers.devices(), ServerRow::inService);
        long oneExtent =
                largestExtent.values().stream()
                        .sorted(Comparator.reverseOrder())
                        .skip(mirrors - 1)
                        .findFirst()
                        .orElse(0L);
        long largest = Math.max(oneExtent, mirrored(wholeExtents.values(), mirrors) * EXTENT);
        return new FreeCapacity(
                mirrored(unallocated.values(), mirrors),
                Math.min(MAX_VOLUME_BYTES, largest / MIB * MIB));
    }

    /**
     * Returns the data that volumes with this policy can still write, whatever is provisioned;
     * empty if no device has reported its space.
     */
    public static Optional<Long> writableBytes(Answer.Servers servers, VolumePolicy policy) {
        Map<ServerId, String> domains = domains(servers, policy);

        Map<String, Long> free = new HashMap<>();
        for (DeviceRow device : servers.devices()) {
            String domain = domains.get(device.server());

            if (domain != null && accepts(device, policy)) {
                servers.spaceOf(device)
                        .ifPresent(space -> free.merge(domain, space.freeBytes(), Long::sum));
            }
        }
        return servers.reports().values().stream().allMatch(report -> report.devices().isEmpty())
                ? Optional.empty()
                : Optional.of(mirrored(free.values(), policy.mirrors()));
    }

    private static Map<ServerId, String> domains(Answer.Servers servers, VolumePolicy policy) {
        return servers.servers().stream()
                .filter(ServerRow::inService)
                .collect(Collectors.toMap(ServerRow::id, policy::domainOf));
    }

    private static boolean accepts(DeviceRow device, VolumePolicy policy) {
        return device.online() && !device.draining() && policy.allowsClassOf(device);
    }

    /**
     * The most units that can be stored {@code mirrors} times in distinct domains. The k largest
     * domains hold at most k of the copies, so the others must have space for the remaining ones.
     */
    private static long mirrored(Collection<Long> domains, int mirrors) {
        List<Long> largestFirst = domains.stream().sorted(Comparator.reverseOrder()).toList();
        return IntStream.range(0, mirrors)
                .mapToLong(k ->
                        largestFirst.stream().skip(k).mapToLong(Long::longValue).sum()
                                / (mirrors - k))
                .min()
                .orElseThrow();
    }
}
