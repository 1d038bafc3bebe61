package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.DeviceId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.Catalog;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.console.ClusterWatch;
import io.ashlar.ops.console.Console;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the web console in a real browser, on a cluster with real faults. */
@Tag("long")
class ConsoleIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Pattern ADDRESS = Pattern.compile("console on (http://\\S+) serves");
    private static final String ENTER = "\uE007";
    private static final Path PICTURES = Path.of("target", "console");

    /**
     * The number of volumes. The next two are the rows drawn at once and the download limit in
     * bytes.
     */
    private static final int MANY = 10_000;

    private static final int DRAWN = 200;
    private static final int MOST_LOADED = 200_000;

    @Test
    @ExtendWith(OnSharedCluster.class)
    void aKilledServerComesFirstAndAVolumeOpensByKeyboard(LocalCluster cluster) {
        cluster.ashlar("volume", "create", "db", "--size", "64MiB");
        try (Browser browser = Browser.start(400, 900);
                Program console = cluster.daemon("console", "--listen", "127.0.0.1:0")) {
            browser.open(address(console));
            awaitText(browser, "#summary", "The cluster is healthy");

            cluster.kill("server-2");
            awaitText(browser, "#summary", "1 volume degraded, 1 server down");
            String troubles = browser.text("#troubles");
            assertTrue(troubles.contains("server-2 is down: db has reduced redundancy"), troubles);
            assertTrue(troubles.contains("Restart server-2."), troubles);

            // '/' focuses the filter, Tab moves to the volume's name, and Enter opens the volume.
            browser.type("/db\t" + ENTER);
            awaitText(browser, ".detail", "unreachable");
            assertEquals(400, browser.value("document.documentElement.scrollWidth").asInt());
            browser.picture(PICTURES.resolve("narrow.png"));
            assertEquals(List.of(), browser.complaints());

            cluster.restart("server-2");
            awaitText(browser, "#summary", "The cluster is healthy");
        }
    }

    private static String address(Program console) {
        return Await.until(
                        "the console listens",
                        LIMIT,
                        () -> ADDRESS.matcher(console.output()).results().toList(),
                        found -> !found.isEmpty())
                .stream()
                .map((MatchResult found) -> found.group(1))
                .findFirst()
                .orElseThrow();
    }

    private static void awaitText(Browser browser, String selector, String wanted) {
        Await.until(
                wanted,
                LIMIT,
                () ->
                        browser.value(
                                        "document.querySelector('%s')?.innerText ?? ''"
                                                .formatted(selector))
                                .asText(),
                text -> text.contains(wanted));
    }

    @Test
    void tenThousandVolumesLoadSoonAndNamesStayText() {
        String hostile = "a.b-_" + "c".repeat(100);
        try (Browser browser = Browser.start(1280, 900);
                Console console =
                        Console.start(
                                new HostPort("127.0.0.1", 0),
                                new ClusterWatch(group(hostile), List::of))) {
            long began = System.nanoTime();
            browser.open("http://" + console.address() + "/");
            awaitText(browser, "#count", "10,000 volumes");
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            System.out.println("console: 10,000 volumes after " + took.toMillis() + " ms");
            assertEquals(
                    DRAWN,
                    browser.value("document.querySelectorAll('#volumes tbody tr').length").asInt());
            int loaded =
                    browser.value(
                                    "performance.getEntriesByType('resource').find((file) =>"
                                            + " file.name.endsWith('volumes.json')).transferSize")
                            .asInt();
            assertTrue(loaded < MOST_LOADED, () -> loaded + " bytes");

            assertEquals(
                    "2 %",
                    browser.value("document.querySelector('#servers .use').innerText.trim()")
                            .asText());

            browser.type("/volume-99");
            awaitText(browser, "#count", "111 of 10,000 volumes");
            browser.picture(PICTURES.resolve("many.png"));
            assertEquals(List.of(), browser.complaints());
        }
    }

    /** Returns an in-memory metadata group with many volumes, one of which has this name. */
    private static MetadataClient group(String name) {
        Catalog catalog = new Catalog(new ClusterId(new UUID(1, 2)));
        for (int i = 1; i <= 3; i++) {
            catalog.submit(
                    new Command.RegisterServer(
                            new ServerId("server-" + i),
                            new UUID(3, i),
                            i,
                            "<img src=x onerror=alert(1)>" + i,
                            new HostPort("127.0.0.1", 7000 + i),
                            new HostPort("127.0.0.1", 8000 + i),
                            List.of(
                                    new Command.OfferedDevice(
                                            new DeviceId(new UUID(4, i)),
                                            "/<script>alert(1)</script>",
                                            64L << 40))));
            var space =
                    new ServerReport.DeviceSpace(new DeviceId(new UUID(4, i)), 1L << 40, 49L << 40);
            catalog.ask(
                    new Query.Heartbeat(
                            new ServerId("server-" + i),
                            i,
                            new ServerReport("1", List.of(), List.of(space))));
        }
        for (int i = 0; i < MANY; i++) {
            catalog.submit(
                    new Command.CreateVolume(
                            new UUID(5, i),
                            i == 0 ? name : "volume-" + i,
                            1 << 20,
                            0,
                            new VolumePolicy(3, 1)));
        }
        return new MetadataClient() {
            @Override
            public Answer submit(Command command) {
                throw new AssertionError("the console changes nothing: " + command);
            }

            @Override
            public synchronized Answer ask(Query query) {
                return catalog.ask(query);
            }

            @Override
            public void close() {}
        };
    }
}
