package io.ashlar.ops.daemon;

import io.ashlar.dataplane.server.StorageServer;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.RaftMetadataClient;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.MBeanServer;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/** Initializes a daemon's libraries on another core, while its command line is read. */
public final class Preloading {
    /** The launcher names the daemon that this process will be. */
    private static final String ROLE = "ashlar.daemon";

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private Preloading() {}

    /** Returns at once. What fails here fails again, and is told, where it is needed. */
    public static void begin() {
        begin(System.getProperty(ROLE, ""));
    }

    /** The same for the daemon of that name. */
    public static void begin(String role) {
        switch (role) {
            case "metadata" -> {
                Thread loading = beside(Preloading::peer);
                // One that is refused at once would leave half of RocksDB in the temporary
                // directory.
                Runtime.getRuntime().addShutdownHook(new Thread(() -> await(loading)));
            }
            case "server" -> beside(Preloading::server);
            default -> {}
        }
    }

    /**
     * Returns when the log is set up; before a daemon first logs. SLF4J complains of each thread
     * that logs while another sets it up.
     */
    public static synchronized void awaitLog() {
        ILoggerFactory _ = LoggerFactory.getILoggerFactory();
    }

    private static Thread beside(Runnable loading) {
        return Thread.ofPlatform()
                .daemon()
                .name("preloading")
                .uncaughtExceptionHandler((_, _) -> {})
                .start(() -> {
                    awaitLog();
                    loading.run();
                });
    }

    /** In the order in which they are needed. */
    private static void server() {
        RaftMetadataClient.link();
        StorageServer.link();
    }

    /** Ratis needs JMX to start. */
    private static void peer() {
        MetadataPeer.link();
        MBeanServer _ = ManagementFactory.getPlatformMBeanServer();
    }

    private static void await(Thread loading) {
        try {
            loading.join(PATIENCE.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
