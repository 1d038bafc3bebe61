package io.ashlar.ops.backup;

import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerReport.DeviceSpace;
import io.ashlar.metadata.model.VolumeSetting;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.ops.backup.store.RestorePlan;
import io.ashlar.ops.report.Count;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** Compares what the restore of many volumes needs with what a cluster's servers have. */
final class RestoreSpace {

    /** One volume to restore. Compressed data may need much less space than its size. */
    record Demand(long dataBytes, int mirrors, boolean compressed) {}

    /** The free bytes of each server that accepts mirrors; empty while it does not report them. */
    private final List<Optional<Long>> free;

    RestoreSpace(MetadataClient cluster) {
        Answer.Servers servers = cluster.serverDetails();
        this.free =
                servers.servers().stream()
                        .filter(server -> !server.draining())
                        .map(server ->
                                Optional.ofNullable(servers.reports().get(server.id()))
                                        .map(ServerReport::devices)
                                        .filter(devices -> !devices.isEmpty())
                                        .map(devices ->
                                                devices.stream()
                                                        .mapToLong(DeviceSpace::freeBytes)
                                                        .sum()))
                        .toList();
    }

    /**
     * A volume gets at most the default number of mirrors if the cluster cannot provide its own.
     */
    Demand demand(RestorePlan.Restorable volume, VolumeSettings given) {
        VolumeSettings settings = volume.saved().settings().with(given);
        int wanted = (int) settings.get(VolumeSetting.MIRRORS);
        return new Demand(
                volume.backup().data(),
                wanted <= free.size() || given.has(VolumeSetting.MIRRORS)
                        ? wanted
                        : Math.min(wanted, VolumeSettings.DEFAULT_POLICY.mirrors()),
                settings.isSet(VolumeSetting.COMPRESSION));
    }

    static long needed(Collection<Demand> demands) {
        return demands.stream().mapToLong(each -> each.dataBytes * each.mirrors).sum();
    }

    long freeBytes() {
        return free.stream().mapToLong(bytes -> bytes.orElse(0L)).sum();
    }

    /** Returns why these volumes cannot be placed. */
    Optional<String> lackOfServers(Collection<Demand> demands) {
        int mirrors = demands.stream().mapToInt(Demand::mirrors).max().orElse(0);
        return Optional.of(
                        "%s need as many servers, but this cluster has %s: add servers, or give --mirrors"
                                .formatted(Count.of(mirrors, "mirror"), free.size()))
                .filter(_ -> mirrors > free.size());
    }

    /**
     * Returns why the data cannot fit. The mirrors of a volume are on different servers, so no
     * server takes more than one copy of all data.
     */
    Optional<String> lackOfSpace(Collection<Demand> all) {
        List<Demand> demands = all.stream().filter(each -> !each.compressed).toList();
        long oneCopy = demands.stream().mapToLong(Demand::dataBytes).sum();
        long usable =
                free.stream().mapToLong(bytes -> Math.min(oneCopy, bytes.orElse(oneCopy))).sum();
        return Optional.of(
                        "the mirrors need %s, but the servers can take only %s of that: add devices, give fewer --mirrors, or leave volumes out with --exclude"
                                .formatted(new ByteSize(needed(demands)), new ByteSize(usable)))
                .filter(_ -> usable < needed(demands));
    }
}
