package io.ashlar.ops.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.management.MBeanServerFactory;

/**
 * A Java agent that creates a file once a server's event loops appear in JMX. It does not start JMX
 * itself.
 */
public final class WatchingAgent {

    private WatchingAgent() {}

    /** The agent's entry point, called by the JVM. */
    public static void premain(String file) {
        Thread.ofPlatform().daemon().start(() -> watch(Path.of(file)));
    }

    private static void watch(Path file) {
        while (MBeanServerFactory.findMBeanServer(null).stream()
                .flatMap(server -> server.queryNames(null, null).stream())
                .noneMatch(name -> name.toString().startsWith("ashlar:type=loop"))) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
        try {
            Files.createFile(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
