package io.ashlar.metadata.catalog;

import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.store.Store;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Arrays;

/** The leader's CPU time for one deletion, on RocksDB. Run by {@code ops/bench/snapshots}. */
public final class SnapshotDeletionBench {

    private static final int VOLUMES = 1000;
    private static final int SNAPSHOTS_EACH = 100;

    private SnapshotDeletionBench() {}

    /** Takes a directory, the number of servers, and the number of deletions. */
    public static void main(String[] args) {
        int servers = Integer.parseInt(args[1]);
        double[] millis = new double[Integer.parseInt(args[2])];
        try (Store store = Store.open(Path.of(args[0]))) {
            ManySnapshots cluster =
                    new ManySnapshots(new OnDisk(store), servers, VOLUMES, SNAPSHOTS_EACH);
            long queries = 0;
            for (int i = 0; i < millis.length; i++) {
                double began = cpuMillis();
                queries += cluster.delete("v" + i * 7 % VOLUMES, "s" + i / VOLUMES).size();
                millis[i] = cpuMillis() - began;
            }
            double began = cpuMillis();
            cluster.ask(new Query.ListMirrors(Cluster.server(1)));
            double list = cpuMillis() - began;
            Arrays.sort(millis);
            System.out.printf(
                    "%d servers: a deletion takes %.2f ms (mean), %.2f ms (99th percentile) and %d queries; a full list %.1f ms%n",
                    servers,
                    Arrays.stream(millis).average().orElseThrow(),
                    millis[millis.length * 99 / 100],
                    queries / millis.length,
                    list);
        }
    }

    private static double cpuMillis() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e6;
    }
}
