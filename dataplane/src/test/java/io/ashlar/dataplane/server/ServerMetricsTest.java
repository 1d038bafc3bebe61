package io.ashlar.dataplane.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.metrics.Metrics;
import io.ashlar.dataplane.Await;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks a server's volume metrics while another server dies and returns. */
@Timeout(120)
@Tag("long")
class ServerMetricsTest {

    private static final String AT = "server-2";

    /** Reads a JMX attribute, or returns an empty string if it does not exist. */
    private static Object shown(String type, String name, String attribute) {
        try {
            ObjectName object =
                    new ObjectName("ashlar:type=" + type + ",name=" + ObjectName.quote(name));
            return Objects.requireNonNullElse(
                    ManagementFactory.getPlatformMBeanServer().getAttribute(object, attribute), "");
        } catch (InstanceNotFoundException e) {
            return "";
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void await(
            String type, String name, String attribute, Predicate<Object> wanted) {
        long start = System.nanoTime();
        Object seen = shown(type, name, attribute);
        while (!wanted.test(seen)) {
            assertTrue(
                    System.nanoTime() - start < 60_000_000_000L,
                    attribute + " of " + type + " " + name + " is " + seen);
            LockSupport.parkNanos(20_000_000);
            seen = shown(type, name, attribute);
        }
    }

    @Test
    void aMirrorThatATakeoverLeavesBehindIsCountedAndShownUntilItIsBack(@TempDir Path directory)
            throws IOException {
        try (TestCluster cluster = new TestCluster(directory);
                Metrics metrics = cluster.metrics(AT)) {
            metrics.export();
            cluster.createVolume("db", 1 << 20);
            try (NbdClient client = cluster.connect("server-1", "db")) {
                client.write(0, NbdClient.nonZero(4096));
                // Else a third server may take the volume over, to bring a slow mirror back.
                Await.until("all are in sync", 60, () -> cluster.inSync("db") == 3);
            }
            cluster.stop("server-1");
            try (NbdClient client = cluster.connect(AT, "db")) {
                client.write(4096, NbdClient.nonZero(8192));
                await("volume", "db", "mirrorsMissing", missing -> missing.equals(1));
                assertEquals(2, shown("volume", "db", "mirrorsInSync"));
                assertEquals(1, cluster.count(AT, "coordinator.members.removed"));

                assertEquals(8192L, shown("client", "db", "writeBytes"));
                assertEquals(1, shown("client", "db", "connections"));
                CompositeData writes = (CompositeData) shown("client", "db", "write");
                assertEquals(1L, writes.get("count"));

                cluster.start("server-1");
                await("volume", "db", "mirrorsMissing", missing -> missing.equals(0));
                assertEquals(1, cluster.count(AT, "coordinator.members.added"));
                await("peer", "server-1", "links", links -> links.equals(1));
                String device = cluster.device(AT).toString();
                await("device", device, "liveBytes", live -> (long) live >= 3 * 4096);
                assertTrue((long) shown("device", device, "freeBytes") > 1 << 20);
            }
            await("volume", "db", "mirrorsMissing", ""::equals); // no volume needs it any more
        }
    }

    @Test
    void aLoopIdlesWhileItsClientSendsNothing(@TempDir Path directory) throws IOException {
        try (TestCluster cluster = new TestCluster(directory);
                Metrics metrics = cluster.metrics(AT)) {
            metrics.export();
            cluster.createVolume("db", 1 << 20);
            try (NbdClient client = cluster.connect(AT, "db")) {
                client.write(0, NbdClient.nonZero(4096));
                Await.until(
                        "three ticks take a second", 60, () -> nanosOfTicks(3) >= 1_000_000_000L);
            }
        }
    }

    private static long nanosOfTicks(int count) {
        long start = System.nanoTime();
        long wanted = ticks(shown("loop", "0", "delay")) + count;
        await("loop", "0", "delay", delay -> ticks(delay) >= wanted);
        return System.nanoTime() - start;
    }

    private static long ticks(Object delay) {
        return (long) ((CompositeData) delay).get("count");
    }
}
