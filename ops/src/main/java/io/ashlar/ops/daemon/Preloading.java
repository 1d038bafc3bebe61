package io.ashlar.ops.daemon;

import io.ashlar.metadata.raft.MetadataPeer;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import javax.management.MBeanServer;

/** Initializes a daemon's libraries on another core, while its command line is read. */
public final class Preloading {
    /** The launcher names the daemon that this process will be. */
    private static final String ROLE = "ashlar.daemon";

    private static final Duration AT_EXIT = Duration.ofSeconds(5);

    private Preloading() {}

    /** Returns at once. What fails here fails again, and is told, where it is needed. */
    public static void begin() {
        String role = System.getProperty(ROLE, "");
        if (!role.isEmpty()) {
            Thread loading =
                    Thread.ofPlatform()
                            .daemon()
                            .name("preloading")
                            .uncaughtExceptionHandler((_, _) -> {})
                            .start(() -> load(role));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> await(loading)));
        }
    }

    private static void load(String role) {
        if (role.equals("metadata")) {
            MetadataPeer.link();
        }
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
