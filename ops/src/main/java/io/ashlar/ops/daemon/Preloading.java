package io.ashlar.ops.daemon;

import io.ashlar.dataplane.server.StorageServer;
import io.ashlar.metadata.raft.MetadataPeer;
import io.ashlar.metadata.raft.RaftMetadataClient;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.MBeanServer;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/** Initializes a daemon's libraries on a background thread while its command line is parsed. */
public final class Preloading {
    /** The system property in which the launcher names the daemon. */
    private static final String ROLE = "ashlar.daemon";

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(5);

    private Preloading() {}

    /**
     * Starts preloading and returns at once. Errors are ignored: they recur and are reported when
     * the library is first used.
     */
    public static void begin() {
        begin(System.getProperty(ROLE, ""));
    }

    /** Starts preloading for the named daemon. */
    public static void begin(String role) {
        switch (role) {
            case "metadata" -> {
                Thread loading = inBackground(Preloading::peer);
                // A peer that exits at once would leave a partly unpacked RocksDB library in the
                // temporary directory.
                Runtime.getRuntime().addShutdownHook(new Thread(() -> await(loading)));
            }
            case "server" -> inBackground(Preloading::server);
            default -> {}
        }
    }

    /**
     * Waits until logging is initialized. Call it before a daemon first logs, because SLF4J warns
     * about threads that log while another thread initializes it.
     */
    public static synchronized void awaitLog() {
        ILoggerFactory _ = LoggerFactory.getILoggerFactory();
    }

    private static Thread inBackground(Runnable loading) {
        return Thread.ofPlatform()
                .daemon()
                .name("preloading")
                .uncaughtExceptionHandler((_, _) -> {})
                .start(() -> {
                    awaitLog();
                    loading.run();
                });
    }

    /** Loads the server's libraries in the order in which they are needed. */
    private static void server() {
        RaftMetadataClient.link();
        StorageServer.link();
    }

    /** Loads a metadata peer's libraries, including JMX, which Ratis needs to start. */
    private static void peer() {
        MetadataPeer.link();
        MBeanServer _ = ManagementFactory.getPlatformMBeanServer();
    }

    private static void await(Thread loading) {
        try {
            loading.join(EXIT_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
