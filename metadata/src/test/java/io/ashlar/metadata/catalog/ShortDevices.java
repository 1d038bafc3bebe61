package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.observed;
import static io.ashlar.metadata.catalog.Cluster.spaceReport;

import io.ashlar.common.id.MirrorId;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.periodic.SpaceRelief;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.SnapshotRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Reports the space of an {@link ApiCluster}'s devices, and runs the leader's {@link SpaceRelief}.
 */
final class ShortDevices {

    static final long MIB = 1 << 20;

    /** The headroom is 200 MiB, and a device is nearly full below 100 MiB. */
    private static final long USABLE_MIB = 3200;

    private final ApiCluster cluster;
    private final Map<MirrorId, MirrorSpace> sizes = new HashMap<>();
    final SpaceRelief task = new SpaceRelief();
    long freeMib;
    ServerLoad load = ServerLoad.NONE;
    private long seconds;

    ShortDevices(ApiCluster cluster) {
        this.cluster = cluster;
    }

    static MirrorSpace.Span span(int first, int last, long mebibytes) {
        return new MirrorSpace.Span(first, last, mebibytes * MIB);
    }

    /** Sets what each mirror of a volume stores for its present snapshots. */
    void store(VolumeId volume, MirrorSpace.Span... spans) {
        List<SnapshotId> snapshots =
                Views.snapshots(cluster.tables, volume).stream().map(SnapshotRow::id).toList();
        for (MirrorId mirror : cluster.firstExtent(volume).mirrors()) {
            sizes.put(mirror, new MirrorSpace(mirror, true, snapshots, List.of(spans)));
        }
    }

    void compressBy(int ratio) {
        sizes.replaceAll((_, space) -> space.saving(space.bytes() - space.bytes() / ratio));
    }

    /**
     * Lets this time pass, and returns the commands that the task has proposed. They are applied.
     */
    List<Command> run(int duration) {
        List<Command> all = new ArrayList<>();
        for (int i = 0; i < duration; i++) {
            IntStream.rangeClosed(1, 3).forEach(this::report);
            Answer.Servers servers =
                    (Answer.Servers) cluster.catalog.ask(new Query.ListServers(true));
            List<Command> due =
                    task.due(
                            cluster.tables,
                            observed(servers.reports()),
                            Duration.ofSeconds(seconds++).toNanos());
            due.forEach(cluster::accepted);
            all.addAll(due);
        }
        return all;
    }

    private void report(int n) {
        ServerId server = Cluster.server(n);
        ServerReport space = spaceReport(n, (USABLE_MIB - freeMib) * MIB, freeMib * MIB);
        cluster.heartbeat(n, space.withLevel(ServerReport.LEVEL).withLoad(load));
        List<MirrorSpace> own =
                sizes.values().stream()
                        .filter(size ->
                                cluster.tables
                                        .locations()
                                        .get(size.mirror())
                                        .filter(at -> at.server().equals(server))
                                        .isPresent())
                        .toList();
        cluster.catalog.ask(new Query.ReportSizes(server, 1, 0, own, List.of(Cluster.device(n))));
    }
}
