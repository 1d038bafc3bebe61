package io.ashlar.ops.host.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.ShellWord;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.HostKeyStatus;
import io.ashlar.metadata.model.HostSubsystem;
import io.ashlar.metadata.model.KnownPaths;
import io.ashlar.metadata.model.NvmeConnection;
import io.ashlar.metadata.model.ProblemKind;
import io.ashlar.metadata.model.ServerLoad;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.ops.cli.Remedies;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Shows the paths of an NVMe host, and carries out the advice for them. */
public class HostRemediesTest extends Remedies {

    private static final String HOST = "nqn.2026-12.com.example:ann's$host";
    private static final String CONNECT_ALL =
            "nvme connect-all -t tcp -a \\S+ -s \\d+ -q (\\S+) --ctrl-loss-tmo -1";

    @BeforeEach
    void publish() {
        for (String name : List.of("server-1", "server-2", "server-3")) {
            site.server(name).nvme = true;
            site.start(name);
        }
        create("db", 3);
        ashlar("volume publish db --host " + ShellWord.of(HOST));
    }

    private void connect(String server, boolean authenticated, boolean needsSecret) {
        HostSubsystem key =
                new HostSubsystem(HOST, site.view("db").volume().id(), Optional.empty());
        site.change(
                server,
                one ->
                        one.connections.put(
                                key,
                                new NvmeConnection(
                                        key, true, authenticated, needsSecret, false, false)));
    }

    private void connect(String server) {
        connect(server, false, false);
    }

    /** Connects to the servers that discovery lists for the host, as it is written in a shell. */
    private void connectAll(String quotedHost) {
        Answer.Published found =
                (Answer.Published) site.ask(new Query.ListPublished(words(quotedHost)[0]));
        for (ServerRow row : site.catalog.tables().servers().rows()) {
            if (row.nvme().filter(found.subsystems().getFirst().ports()::contains).isPresent()) {
                connect(row.id().name());
            }
        }
    }

    private void passTheGracePeriod() {
        site.pass(KnownPaths.GRACE_PERIOD);
        site.pass(KnownPaths.GRACE_PERIOD);
    }

    private String adviceIn(String printed) {
        Matcher advice = Pattern.compile(CONNECT_ALL).matcher(printed);
        assertTrue(advice.find(), printed);
        return advice.group(1);
    }

    @Test
    void volumeShowAndExplainHaveThePathsOfEachHost() throws IOException {
        ashlar("snapshot create db@s");
        ashlar("volume publish db@s --host nqn.reader");
        connect("server-2", true, true);
        site.stop("server-3");
        passTheGracePeriod();
        String text = ashlar("volume show db").replaceAll(" +", " ");
        assertContains(
                text,
                "paths of " + HOST + " to db: degraded",
                site.server("server-1").address + " yes missing",
                site.server("server-2").address + " yes live authenticated",
                site.server("server-3").address + " yes down",
                "paths of nqn.reader to db@s: disconnected");
        JsonNode shown = json(0, "volume show db");
        assertEquals("db", shown.get("name").asString());
        assertEquals("degraded", shown.at("/hostPaths/0/state").asString());
        assertEquals(3, shown.at("/hostPaths/1/paths").size());
        assertContains(
                ashlar("explain db"),
                "has 1 path to db.",
                "Host nqn.reader is not connected to db@s.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"explain", "explain db"})
    @Covers(problems = ProblemKind.HOST_PATHS)
    void theMissingPathsAreConnected(String line) {
        passTheGracePeriod();
        assertHealthy();
        connect("server-1");
        assertHealthy();
        passTheGracePeriod();
        finding(line, "1 of 3 paths").perform(CONNECT_ALL, this::connectAll).assertGone();
        assertHealthy();
    }

    @Test
    @Covers(problems = ProblemKind.HOST_KEYS_UNREADABLE)
    void theSealingKeyIsCopiedToAServer() {
        site.change(
                "server-2",
                server -> server.copies = ServerLoad.NONE.withHostKeys(new HostKeyStatus(1, 1)));
        finding("explain", "cannot decrypt")
                .perform(
                        "(?i)copy sealing.key",
                        _ -> site.change("server-2", server -> server.copies = ServerLoad.NONE))
                .assertGone();
        assertHealthy();
    }

    @Test
    void aHostThatLostItsLastPathIsUnpublished() {
        connect("server-1");
        site.start("server-1");
        passTheGracePeriod();
        finding("explain db", "0 of 3 paths").run("volume unpublish").assertGone();
        assertHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"explain", "explain db"})
    @Covers(problems = ProblemKind.HOST_UNAUTHENTICATED)
    void aControllerIsResetSoThatItAuthenticates(String line) {
        connectAll(ShellWord.of(HOST));
        connect("server-2", false, true);
        finding(line, "without authentication")
                .perform("nvme reset", _ -> connect("server-2", true, true))
                .assertGone();
        assertHealthy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"server maintenance enter server-1", "server drain server-1"})
    void aRefusedCommandSucceedsAfterItsAdvice(String line) {
        connect("server-1");
        String refusal = ashlar(1, line);
        assertContains(refusal, "last path of NVMe host " + HOST + " to 'db'");
        connectAll(adviceIn(refusal));
        ashlar(line);
    }

    @Test
    @Covers(problems = ProblemKind.LAST_PATH)
    void aDrainedServerIsKeptUntilItsHostHasAnotherPath() {
        site.addServer();
        connect("server-1");
        passTheGracePeriod();
        assertContains(ashlar("server drain server-1 --force"), "must not be stopped");
        Advice advice = finding("explain server-1", "must not be stopped");
        site.stop("server-1");
        assertContains(ashlar(1, "server remove server-1"), "had the last path", "--force");
        site.start("server-1");
        connect("server-1");
        advice.perform(CONNECT_ALL, this::connectAll).assertGone();
        site.stop("server-1");
        ashlar("server remove server-1");
    }

    @Test
    void forceRemovesTheServerOfALastPathAndEndsTheWarning() {
        site.addServer();
        connect("server-1");
        ashlar("server drain server-1 --force");
        site.stop("server-1");
        ashlar("server remove server-1 --force");
        passTheGracePeriod();
        assertHealthy();
    }

    @Test
    void leavingMaintenanceModeWaitsForTheHost() {
        connectAll(ShellWord.of(HOST));
        ashlar("server maintenance enter server-1");
        site.start("server-1");
        AtomicInteger polls = new AtomicInteger();
        site.beforeQuery =
                query -> {
                    if (query instanceof Query.ShowServerPaths && polls.incrementAndGet() == 3) {
                        connect("server-1");
                    }
                };
        assertFalse(ashlar("server maintenance exit server-1").contains("warning"));
        assertEquals(3, polls.get());
    }

    @Test
    void aHostThatDoesNotReturnIsAWarningAtTheEndOfMaintenance() {
        connectAll(ShellWord.of(HOST));
        ashlar("server maintenance enter server-1");
        site.start("server-1");
        passTheGracePeriod();
        connectAll(adviceIn(ashlar("server maintenance exit server-1")));
        assertHealthy();
    }
}
