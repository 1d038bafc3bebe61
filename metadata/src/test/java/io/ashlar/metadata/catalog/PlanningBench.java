package io.ashlar.metadata.catalog;

import static io.ashlar.metadata.catalog.Cluster.GIB;
import static io.ashlar.metadata.catalog.LargeCluster.TIB;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.DeviceId;
import io.ashlar.metadata.store.Store;
import io.ashlar.metadata.table.TablesView;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * The leader's CPU time for planning in a large cluster, on RocksDB. Run by {@code
 * ops/bench/planning}.
 */
public final class PlanningBench {

    private static final int RUNS = 5;

    private PlanningBench() {}

    private static final class CpuMeter implements LargeCluster.Meter {
        double totalMillis;
        double longestMillis;

        @Override
        public <T> T measure(TablesView tables, Function<TablesView, T> step) {
            long began = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            T result = step.apply(tables);
            double millis =
                    (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - began) / 1e6;
            totalMillis += millis;
            longestMillis = Math.max(longestMillis, millis);
            return result;
        }
    }

    /** Takes a directory, the number of servers, and the number of volumes of 1 TiB. */
    public static void main(String[] args) {
        int servers = Integer.parseInt(args[1]);
        int volumes = Integer.parseInt(args[2]);
        try (Store store = Store.open(Path.of(args[0]))) {
            LargeCluster cluster = new LargeCluster(new OnDisk(store), servers, volumes);
            System.out.printf(
                    "%d servers, %d devices, %d TiB in three mirrors; CPU time%n",
                    servers, servers * LargeCluster.DEVICES_EACH, volumes);
            for (long size : new long[] {16 * GIB, TIB, 64 * TIB}) {
                repeat(
                        "a volume of " + new ByteSize(size),
                        "mirrors",
                        meter -> cluster.planVolume(size, meter));
            }
            repeat("the server list", "bytes", cluster::serverList);
            repeat("a balancer pass, balanced", "moves", cluster::balancerPass);
            cluster.addServers(Math.max(1, servers / 10));
            repeat("a balancer pass, with 10 % more servers", "moves", cluster::balancerPass);
            repeat("a dry run, with 10 % more servers", "moves", cluster::dryRun);
            CpuMeter meter = new CpuMeter();
            List<DeviceId> targets = cluster.loseServer(1, meter);
            System.out.printf(
                    "a server's loss: %d mirrors to %d devices, %.0f ms for all passes, %.0f ms for the longest%n",
                    targets.size(),
                    Set.copyOf(targets).size(),
                    meter.totalMillis,
                    meter.longestMillis);
        }
    }

    private static void repeat(String what, String unit, ToIntFunction<CpuMeter> scenario) {
        double[] millis = new double[RUNS];
        int count = 0;
        for (int i = 0; i < RUNS; i++) {
            CpuMeter meter = new CpuMeter();
            count = scenario.applyAsInt(meter);
            millis[i] = meter.totalMillis;
        }
        Arrays.sort(millis);
        System.out.printf(
                "%s: %d %s, median %.1f ms, slowest %.1f ms%n",
                what, count, unit, millis[RUNS / 2], millis[RUNS - 1]);
    }
}
