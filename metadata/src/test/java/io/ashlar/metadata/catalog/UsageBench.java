package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.NEW_LEADER;
import static io.ashlar.metadata.catalog.Cluster.acquireLease;
import static io.ashlar.metadata.catalog.Cluster.eventOf;
import static io.ashlar.metadata.catalog.Cluster.snapshotTaken;
import static io.ashlar.metadata.catalog.Cluster.spaceReport;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.apply.Applier;
import io.ashlar.metadata.catalog.apply.Outcome;
import io.ashlar.metadata.catalog.plan.Planner;
import io.ashlar.metadata.catalog.query.LargestUsers;
import io.ashlar.metadata.event.Event;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.MirrorSpace;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.store.Store;
import io.ashlar.metadata.table.TablesView;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * The leader's CPU time for the queries that cover many small volumes, on RocksDB. Run by {@code
 * ops/bench/usage}.
 */
public final class UsageBench {

    private static final int RUNS = 7;
    private static final int SERVERS = 10;
    private static final int VOLUMES_PER_REPORT = 1000;

    /** One volume in this many has a snapshot, and belongs to the tenant. */
    private static final int SNAPSHOT_EVERY = 10;

    private final ManySnapshots.Storage storage;
    private final Reachability reachability =
            new Reachability(Runtime.getRuntime().maxMemory() / 4);
    private GroupState group = NEW_LEADER;

    private UsageBench(ManySnapshots.Storage storage) {
        this.storage = storage;
    }

    /** Takes a directory and the number of volumes. */
    public static void main(String[] args) {
        try (Store store = Store.open(Path.of(args[0]))) {
            UsageBench bench = new UsageBench(new OnDisk(store));
            int volumes = Integer.parseInt(args[1]);
            bench.create(volumes);
            System.out.printf(
                    "%d volumes with three mirrors on %d servers; CPU time%n", volumes, SERVERS);
            bench.query("status", new Query.ShowStatus());
            bench.query("a page of df", new Query.ShowUsage("", "", "", 100));
            bench.query("a page of df --prefix", new Query.ShowUsage("t-", "", "", 100));
            bench.measure(
                    "the largest users of a device",
                    tables -> LargestUsers.describe(tables, bench.group.view(), Cluster.device(1)));
            Command create =
                    ApiCluster.newToken(
                            "t", Role.VOLUMES, "t-", Quota.NONE, new StorageQuota(1L << 60, 0, 0));
            bench.measure(
                    "a quota check for a tenth of the volumes",
                    tables -> Planner.plan(tables, bench.group.view(), create));
            bench.fillDevice(1);
            bench.query("status with a full device", new Query.ShowStatus());
            bench.submit(new Command.ExpireServer(Cluster.server(1), 1));
            bench.observe();
            bench.query("status with a server down", new Query.ShowStatus());
        }
    }

    private void create(int volumes) {
        storage.apply(tables ->
                Applier.apply(
                        tables,
                        new Event.ClusterFormed(Cluster.ID, ClusterVersion.LATEST.level())));
        for (int n = 1; n <= SERVERS; n++) {
            submit(Cluster.register(n, 1, "zone-" + n, 1L << 50));
            reachability.heard(new Query.Heartbeat(Cluster.server(n), 1, Cluster.ABLE));
        }
        observe();
        Map<ServerId, List<MirrorSpace>> sizes = new HashMap<>();
        long reports = 0;
        for (int v = 0; v < volumes; v++) {
            boolean tenant = v % SNAPSHOT_EVERY == 0;
            String name = (tenant ? "t-" : "v-") + v;
            VolumeView view =
                    Cluster.view(
                            submit(
                                    new Command.CreateVolume(
                                            new UUID(1, v),
                                            name,
                                            Cluster.GIB,
                                            0,
                                            new VolumePolicy(3, 1))));
            List<SnapshotId> snapshots = tenant ? List.of(snapshot(view.volume())) : List.of();
            List<MirrorSpace.Span> spans =
                    List.of(new MirrorSpace.Span(0, snapshots.size(), 4096L * (1 + v)));
            view.locations()
                    .forEach((mirror, at) ->
                            sizes.computeIfAbsent(at.server(), _ -> new ArrayList<>())
                                    .add(new MirrorSpace(mirror, true, snapshots, spans)));
            if (v % VOLUMES_PER_REPORT == 0 || v == volumes - 1) {
                report(reports++, sizes);
                sizes.clear();
            }
        }
        observe();
    }

    private void report(long number, Map<ServerId, List<MirrorSpace>> sizes) {
        for (int n = 1; n <= SERVERS; n++) {
            ServerId server = Cluster.server(n);
            reachability.heard(
                    new Query.ReportSizes(
                            server,
                            1,
                            number,
                            sizes.getOrDefault(server, List.of()),
                            List.of(Cluster.device(n))));
        }
    }

    private SnapshotId snapshot(VolumeRow volume) {
        SnapshotId id =
                ((Answer.Snapshots) submit(Cluster.planSnapshot(volume.name(), "s")))
                        .snapshots()
                        .getFirst()
                        .id();
        submit(acquireLease(volume.id(), 1));
        submit(snapshotTaken(volume, id, 1, 5));
        return id;
    }

    private void fillDevice(int server) {
        ServerReport full = spaceReport(server, 1L << 50, 0);
        reachability.heard(new Query.Heartbeat(Cluster.server(server), 1, full));
        observe();
    }

    private void observe() {
        group = Cluster.leader(storage.read(reachability::reports), 0);
    }

    private Answer submit(Command command) {
        Event event = eventOf(storage.read(tables -> Planner.plan(tables, group.view(), command)));
        return ((Outcome.Applied) storage.apply(tables -> Applier.apply(tables, event))).answer();
    }

    private void query(String what, Query query) {
        measure(
                what,
                tables -> {
                    Answer answer = Reader.answer(tables, group, query);
                    if (answer instanceof Answer.Rejected) {
                        throw new AssertionError(answer);
                    }
                    return answer;
                });
    }

    private void measure(String what, Function<TablesView, Object> step) {
        double[] millis = new double[RUNS];
        for (int i = 0; i < RUNS; i++) {
            long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            Object _ = storage.read(step);
            millis[i] =
                    (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began) / 1e6;
        }
        Arrays.sort(millis);
        System.out.printf(
                "%s: median %.0f ms, slowest %.0f ms%n", what, millis[RUNS / 2], millis[RUNS - 1]);
    }
}
