package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.ops.console.ClusterWatch;
import io.ashlar.ops.console.Console;
import io.ashlar.ops.testing.MemoryCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests the web console in a real browser, on a cluster with real faults. */
@Tag("long")
class ConsoleIT {

    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Pattern ADDRESS = Pattern.compile(" on (http://\\S+) serves");
    private static final String ENTER = "\uE007";
    private static final Path PICTURES = Path.of("target", "console");

    /**
     * The number of volumes. The next two are the rows drawn at once and the download limit in
     * bytes.
     */
    private static final int MANY = 10_000;

    private static final int DRAWN = 50;
    private static final int MOST_LOADED = 10_000;

    /** Answers the page's changes like an API that lets a token run two jobs. */
    private static final String SCRIPTED_JOBS =
            """
            ((real) => {
              const answer = (status, json) => Response.json(json, { status });
              Object.assign(window, { jobs: [], cancelled: false });
              window.fetch = async (path, options) => {
                const parts = path.split('/');
                if (parts.at(-1) === 'cancel') return answer(200, cancelled = true);
                if (parts[1] === 'jobs') return answer(200, jobs[parts[2]]);
                if (options.method === 'GET') return real(path, options);
                if (parts.at(-1) === 'drain') return answer(202, { id: 'd', kind: 'evacuateServer', subject: { server: 's1' }, state: 'failed', error: { detail: 'no room' } });
                if (jobs.filter(({ state }) => state === 'running').length === 2) return answer(409, { detail: 'busy' });
                jobs.push({ id: jobs.length, kind: 'createBackup', volume: parts.at(-2), state: 'running' });
                return answer(202, jobs.at(-1));
              };
            })(fetch)
            """;

    @Test
    @ExtendWith(OnSharedCluster.Plain.class)
    void aKilledServerComesFirstAndAVolumeOpensByKeyboard(LocalCluster cluster) {
        cluster.createVolume("db", "64MiB");
        try (Browser browser = Browser.start(400, 900);
                Program console = cluster.daemon("console", "--listen", "127.0.0.1:0")) {
            browser.open(address(console));
            browser.awaitText("#title", "The cluster is healthy");

            cluster.kill("server-2");
            browser.awaitText("#title", "1 volume degraded, 1 server down");
            browser.awaitText("#title.degraded", "1 volume degraded");
            String troubles = browser.text("#above");
            assertTrue(troubles.contains("server-2 is down: db has reduced redundancy"), troubles);
            assertTrue(troubles.contains("Restart server-2."), troubles);

            // '/' focuses the search, Tab moves on to the volume's name, and Enter opens the
            // volume.
            browser.click("//a[.='Volumes']");
            browser.awaitText("#below table", "degraded");
            browser.type("/db" + "\t".repeat(6) + ENTER);
            browser.awaitText("#below", "unreachable");
            browser.awaitText("#below", "No backup is recorded");
            assertEquals(
                    0, browser.value("document.querySelectorAll('main button').length").asInt());
            browser.awaitText("#above", "Restart server-2.");
            assertEquals(400, browser.value("document.documentElement.scrollWidth").asInt());
            browser.picture(PICTURES.resolve("narrow.png"));
            assertEquals(List.of(), browser.complaints());

            cluster.restart("server-2");
            browser.click("//a[.='Events']");
            browser.awaitText("#title", "Events");
            browser.awaitText("#below", "server-2 is down");
            browser.click("//a[.='Overview']");
            browser.awaitText("#title", "The cluster is healthy");
        }
    }

    @Test
    @ExtendWith(OnSharedCluster.Plain.class)
    @Tag("full")
    void behindTheApiThePageShowsTheClusterOnlyWithAValidToken(LocalCluster cluster) {
        String markup = "<img src=x onerror=alert(1)>";
        try (Program api = cluster.daemon("api", "--listen", "127.0.0.1:0");
                Browser browser = Browser.start(400, 900)) {
            cluster.createVolume("ledger", "1MiB");
            cluster.ashlar("volume", "label", "ledger", "a=" + markup);
            String token = cluster.ashlar("token", "create", "page", "--role", "viewer").strip();
            String page = address(api).replaceFirst("/?$", "/console/");
            browser.open(page);
            signIn(browser, "wrong");
            browser.awaitText("#refusal", "The token is unknown");

            signIn(browser, token);
            browser.click("//a[.='Volumes']");
            browser.awaitText("h1#title", "Volumes");
            browser.click("//a[.='ledger']");
            browser.awaitText("main", "a=" + markup);
            assertEquals(page + "#volume/ledger", browser.value("location.href").asString());
            assertEquals(
                    "", browser.value("Object.keys(localStorage) + document.cookie").asString());
            browser.value("document.querySelector('#sign-out').click()");
            awaitSignedOut(browser);

            signIn(browser, token);
            browser.click("//a[.='Volumes']");
            browser.awaitText("h1#title", "Volumes");
            // Tab passes the filter of states and the four sortable columns.
            browser.type("/" + "\t".repeat(6) + ENTER);
            browser.awaitText("main", "No snapshots");
            cluster.ashlar("token", "revoke", "page");
            browser.awaitText("#refusal", "revoked");
            awaitSignedOut(browser);
            assertEquals(page, browser.value("location.href").asString());
            assertEquals(
                    List.of(),
                    browser.complaints().stream()
                            .filter(line -> !line.contains("status of 401"))
                            .toList());
            assertFalse(api.output().contains(token));
        }
    }

    static void signIn(Browser browser, String token) {
        browser.awaitText("#sign-in:not([hidden])", "Token");
        browser.type(token + ENTER);
    }

    private static void awaitSignedOut(Browser browser) {
        browser.awaitText("#sign-in:not([hidden])", "Token");
        assertFalse(
                browser.value("document.documentElement.outerHTML").asString().contains("ledger"));
        assertEquals(0, browser.value("sessionStorage.length").asInt());
    }

    static String address(Program console) {
        return console.awaitMatch("the console listens", LIMIT, ADDRESS);
    }

    @Test
    @Tag("full")
    void tenThousandVolumesLoadSoonAndNamesStayText() {
        String hostile = "a.b-_" + "c".repeat(100);
        try (Browser browser = Browser.start(1280, 900);
                Console console =
                        Console.start(
                                new HostPort("127.0.0.1", 0),
                                new ClusterWatch(group(hostile), List::of))) {
            long began = System.nanoTime();
            browser.open("http://" + console.address() + "/#volumes");
            browser.awaitText("#below", hostile);
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            System.out.println("console: 10,000 volumes after " + took.toMillis() + " ms");
            assertEquals(
                    DRAWN,
                    browser.value("document.querySelectorAll('#below tbody tr').length").asInt());
            int loaded =
                    browser.value(
                                    "performance.getEntriesByType('resource').find((file) =>"
                                            + " file.name.includes('/v1/volumes')).transferSize")
                            .asInt();
            assertTrue(loaded < MOST_LOADED, () -> loaded + " bytes");

            browser.click("//a[.='Next page']");
            browser.awaitText("#below", "volume-1050");
            browser.type("/volume-999");
            browser.awaitText("#below", "volume-9999");
            assertEquals(
                    11,
                    browser.value("document.querySelectorAll('#below tbody tr').length").asInt());

            browser.click("//a[.='Servers']");
            browser.awaitText("#below .use", "2 %");
            browser.awaitText("#below", "/<script>alert(1)</script>");
            browser.click("//a[.='Backups']");
            browser.awaitText("#below", "volume-7@monday");
            browser.awaitText("#above table", "/<b>store</b>");
            browser.awaitText("#above table", "overdue");
            browser.click("//a[.='volume-7']");
            browser.awaitText("#below", "Scheduled every 1h to /<b>store</b>");
            browser.click("//a[.='Overview']");
            browser.awaitText("#above", "10,000");
            browser.awaitText("#below", "150 TiB");
            for (String latest : List.of("Reads 1.5k/s", "Written 2 MiB/s", "Mean 0.25 ms")) {
                browser.awaitText("#rates", latest);
            }
            assertEquals(
                    1500,
                    browser.value(
                                    "Chart.getChart(document.querySelector('canvas')).data.datasets[0].data.at(-1).y")
                            .asInt());

            browser.picture(PICTURES.resolve("many.png"));
            assertEquals(List.of(), browser.complaints());
        }
    }

    /** The page's own code runs on scripted answers. */
    @Test
    void headlinesAndFormsClaimOnlyWhatIsTrue() {
        try (Browser browser = Browser.start(1280, 900);
                Console console =
                        Console.start(
                                new HostPort("127.0.0.1", 0),
                                new ClusterWatch(MemoryCluster.withTwoVolumes(), List::of))) {
            browser.open("http://" + console.address() + "/");
            browser.awaitText("#above", "Servers alive");
            anOutageLeadsTheHeadline(browser);
            browser.value(SCRIPTED_JOBS);
            aDrainShowsTheResultOfItsJob(browser);
            backupsWaitForTheTokensRunningJobs(browser);
            cancellingARevertAsksFirst(browser);
        }
    }

    private static void anOutageLeadsTheHeadline(Browser browser) {
        assertEquals(
                "stopped: db is blocked",
                browser.value(
                                """
                                import('./problems.js').then(({ summarize }) => summarize({
                                  status: { problems: [] }, servers: { servers: [] }, outages: {}, unhealthy: { degraded: 1 },
                                  explain: { explanations: [{ findings: [
                                    { urgency: 'DEGRADED', what: 'web is degraded' }, { urgency: 'STOPPED', what: 'db is blocked' }] }] },
                                })).then(({ urgency, title }) => `${urgency}: ${title}`)
                                """)
                        .asString());
    }

    private static void submit(Browser browser, String module, String action) {
        browser.value(
                """
                Promise.all([import('./manage/dialog.js'), import('./manage/actions/%s.js')])
                  .then(([{ openDialog }, actions]) => openDialog(actions.%s))
                """
                        .formatted(module, action));
        browser.click("//dialog//button[@type='submit']");
    }

    private static void aDrainShowsTheResultOfItsJob(Browser browser) {
        submit(browser, "cluster", "drain(true, 's1')");
        browser.awaitText("#activity", "(s1): failed; no room");
    }

    private static void backupsWaitForTheTokensRunningJobs(Browser browser) {
        submit(browser, "backups", "create(['a', 'b', 'c'], [{ name: 'main' }])");
        browser.awaitText("dialog[open]", "2 of 3 were started");
        browser.value("void (jobs[0].state = 'succeeded')");
        browser.awaitText("#activity", "(c): running");
    }

    private static void cancellingARevertAsksFirst(Browser browser) {
        String click =
                """
                import('./manage/activity.js').then(async ({ cancelButton }) => {
                  const { token } = await import('./manage/api.js');
                  token.role = 'admin';
                  window.confirm = () => %s;
                  cancelButton({ id: 7, kind: 'revertVolume', state: 'running', volume: 'db' }).click();
                  return cancelled;
                })
                """;
        assertFalse(browser.value(click.formatted(false)).asBoolean());
        assertTrue(browser.value(click.formatted(true)).asBoolean());
    }

    /** Returns a cluster with many volumes, one of which has this name. */
    private static MemoryCluster group(String name) {
        MemoryCluster cluster = MemoryCluster.withMarkup();
        for (int i = 0; i < MANY; i++) {
            cluster.create(i == 0 ? name : "volume-" + i, 3);
        }
        cluster.snapshot("volume-7", "monday", 1);
        cluster.schedule("volume-7", "/<b>store</b>", 1);
        cluster.report(
                1,
                List.of(
                        new ServerReport.VolumeUse(
                                "volume-7", 1500, 500, 6 << 20, 2 << 20, 250, 0, 0)));
        return cluster;
    }
}
