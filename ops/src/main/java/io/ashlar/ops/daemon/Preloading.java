package io.ashlar.ops.daemon;

import io.ashlar.dataplane.server.StorageServer;
import io.ashlar.metadata.raft.MetadataPeer;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.MBeanServer;
import org.slf4j.ILoggerFactory;
import org.slf4j.LoggerFactory;

/** Initializes a daemon's libraries on another core, while its command line is read. */
public final class Preloading {
    /** The launcher names the daemon that this process will be. */
    private static final String ROLE = "ashlar.daemon";

    private static final Duration AT_EXIT = Duration.ofSeconds(5);

    private Preloading() {}

    /** Returns at once. What fails here fails again, and is told, where it is needed. */
    public static void begin() {
        switch (System.getProperty(ROLE, "")) {
            case "metadata" -> {
                Thread loading = beside(Preloading::peer);
                Runtime.getRuntime().addShutdownHook(new Thread(() -> await(loading)));
            }
            case "server" -> beside(StorageServer::link);
            default -> {}
        }
    }

    /** The same for JMX, which a server needs only if somebody watches it. */
    public static void management() {
        beside(ManagementFactory::getPlatformMBeanServer);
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

    /** Ratis needs JMX to start. */
    private static void peer() {
        MetadataPeer.link();
        MBeanServer _ = ManagementFactory.getPlatformMBeanServer();
    }

    /** A daemon that is refused at once would leave half of RocksDB in the temporary directory. */
    private static void await(Thread loading) {
        try {
            loading.join(AT_EXIT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
