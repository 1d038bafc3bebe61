package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs PostgreSQL with its tables on one volume and its write-ahead log on another. Group snapshots
 * are taken under load while servers are killed. Each is cloned, and the database must start on the
 * clones and be consistent. {@code -Dashlar.snapshots=50} sets the number of snapshots.
 */
@Tag("long")
@Tag("full")
@Tag("exclusive") // a group snapshot fails if it holds writes back for 500 ms
class DatabaseIT {

    private static final int SNAPSHOTS = Integer.getInteger("ashlar.snapshots", 12);
    private static final int SERVERS = 3;
    private static final Duration LIMIT = Duration.ofMinutes(5);
    static final String SCRIPT =
            Path.of("src", "test", "sh", "database").toAbsolutePath().toString();

    @BeforeAll
    static void findWhatIsNeeded() {
        Program.require("qemu-storage-daemon", "qemu-system-common");
        Program.require("pg_lsclusters", "postgresql");
        boolean root = Program.isRoot();
        boolean devices =
                Files.exists(Path.of("/dev/fuse")) && Files.exists(Path.of("/dev/loop-control"));
        Program.require(root && devices, "needs root, FUSE and loop devices to mount");
    }

    static String database(String... words) {
        String[] command = new String[words.length + 1];
        command[0] = SCRIPT;
        System.arraycopy(words, 0, command, 1, words.length);
        return Program.run(LIMIT, command);
    }

    /** The two volumes of one database, mounted where the database script expects them. */
    record Mounted(Path base) implements AutoCloseable {

        static Mounted at(LocalCluster cluster, Path base, String tables, String log)
                throws IOException {
            Files.createDirectories(base);
            mount(cluster, tables, base.resolve("data"));
            mount(cluster, log, base.resolve("log"));
            return new Mounted(base);
        }

        private static void mount(LocalCluster cluster, String volume, Path at) {
            HostPort server = cluster.nbd("server-1");
            database(
                    "mount",
                    server.host(),
                    server.port() + "",
                    cluster.hostDirectory().toString(),
                    volume,
                    at.toString());
        }

        @Override
        public void close() {
            try {
                database("stop", base.toString());
            } finally {
                database("unmount", base.resolve("data").toString());
                database("unmount", base.resolve("log").toString());
            }
        }
    }

    @Test
    void everySnapshotIsASoundDatabase() throws IOException {
        // The postgres user needs access to the directory, and a socket path must be short.
        Path home = Files.createTempDirectory("ashlar-database-");
        Program.run(LIMIT, "chmod", "755", home.toString());
        try (LocalCluster cluster = LocalCluster.start("database", "--servers=" + SERVERS)) {
            cluster.createVolume("tables", "1GiB");
            cluster.createVolume("log", "512MiB");
            Path base = home.resolve("live");
            try (Mounted live = Mounted.at(cluster, base, "tables", "log")) {
                database("create", live.base().toString());
                try (Program load = Program.start(List.of(SCRIPT, "load", base + ""))) {
                    long changes = 0;
                    for (int i = 1; i <= SNAPSHOTS; i++) {
                        changes = snapshot(cluster, home.resolve("copy-" + i), i, changes);
                        assertTrue(load.running(), load::output);
                    }
                    System.out.println(SNAPSHOTS + " snapshots are sound, " + changes + " changes");
                }
                database("check", live.base().toString());
            }
        } finally {
            Program.run(LIMIT, "rm", "-r", home.toString());
        }
    }

    /** Takes and checks a snapshot while a server is down; returns its number of transactions. */
    private static long snapshot(LocalCluster cluster, Path copy, int number, long before)
            throws IOException {
        String server = "server-" + (1 + number % SERVERS);
        String name = "s" + number;
        cluster.kill(server);
        try (Program returning = cluster.restarting(server)) {
            cluster.ashlar("snapshot", "create", "tables@" + name, "log@" + name);
            returning.succeed(LIMIT);
        }
        cluster.ashlar("snapshot", "clone", "tables@" + name, "tables-" + name);
        cluster.ashlar("snapshot", "clone", "log@" + name, "log-" + name);
        long changes;
        try (Mounted clone = Mounted.at(cluster, copy, "tables-" + name, "log-" + name)) {
            database("start", clone.base().toString());
            String said = database("check", clone.base().toString());
            changes = Long.parseLong(said.lines().toList().getLast());
        }
        assertTrue(changes > before, changes + " changes in " + name + ", " + before + " earlier");
        for (String volume : new String[] {"tables", "log"}) {
            cluster.ashlar("volume", "delete", volume + "-" + name, "--purge", "--yes");
            cluster.ashlar("snapshot", "delete", volume + "@" + name, "--yes");
        }
        return changes;
    }
}
