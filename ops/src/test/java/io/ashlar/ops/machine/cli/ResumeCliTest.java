package io.ashlar.ops.machine.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ExtentRow;
import io.ashlar.metadata.model.VolumePolicy;
import io.ashlar.ops.cli.InMemoryGroup;
import io.ashlar.ops.cli.OnFakeSite;
import io.ashlar.ops.cli.session.Confirmation;
import io.ashlar.ops.cli.session.ErrorHandler;
import io.ashlar.ops.cli.session.Session;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;

/** Tests {@code ashlar resume} against an in-memory cluster. */
class ResumeCliTest extends OnFakeSite {

    private final List<String> questions = new ArrayList<>();

    @BeforeEach
    void twoVolumes() {
        create("db", 3);
        site.submit(
                new Command.CreateVolume(
                        UUID.randomUUID(), "logs", 4 * GIB, GIB, new VolumePolicy(3, 1)));
    }

    /** Runs the command on a terminal, on which the operator gives this reply. */
    private String onTerminal(int code, Supplier<String> reply) {
        StringWriter printed = new StringWriter();
        PrintWriter both = new PrintWriter(printed, true);
        Session session = new Session(InMemoryGroup.of(site), both);
        session.err(both);
        session.group(List.of(site.address));
        Confirmation terminal =
                new Confirmation(
                        Optional.of(question -> {
                            questions.add(question);
                            return reply.get();
                        }));
        assertEquals(
                code,
                new CommandLine(new ResumeCommand(session, terminal))
                        .setErr(both)
                        .setExecutionExceptionHandler(new ErrorHandler(session))
                        .execute(),
                printed::toString);
        return printed.toString();
    }

    private void assertRefused(int code, String options, String... parts) {
        String before = site.rows();
        assertContains(ashlar(code, "resume " + options), parts);
        assertEquals(before, site.rows());
    }

    private void assertNoOverrides() {
        for (ExtentRow extent : site.catalog.tables().extents().rows()) {
            assertEquals(List.of(), extent.overrides());
        }
    }

    /** Each extent has one override, and continues with the two servers that have returned. */
    private void assertResumed() {
        for (ExtentRow extent : site.catalog.tables().extents().rows()) {
            assertEquals(
                    List.of(1, 2, false),
                    List.of(extent.overrides().size(), extent.inSync().size(), extent.overridden()),
                    extent::toString);
        }
        assertEquals(new Answer.Outages(0, 0), site.ask(new Query.CountOutages()));
    }

    @Test
    void listsTheVolumesAndAsksOnce() {
        loseTheSite();
        assertContains(onTerminal(0, () -> "y"), "Resumed 2 volumes");
        assertEquals(1, questions.size());
        assertContains(
                questions.getFirst().replaceAll(" +", " "),
                "db 1 server-3 unflushed writes\nlogs 4 server-3 unflushed writes");
        assertResumed();
        assertContains(onTerminal(0, () -> "y"), "No volume waits");
        assertEquals(1, questions.size());
    }

    @Test
    void changesNothingWithoutConsent() {
        loseTheSite();
        String before = site.rows();
        assertContains(onTerminal(1, () -> ""), "Nothing was changed");
        assertEquals(before, site.rows());
        assertRefused(1, "", "logs", "Add --accept-loss");
    }

    @Test
    void printsJsonAndRecordsTheOperator() throws IOException {
        loseTheSite();
        JsonNode report = json(0, "resume --accept-loss --without server-3 --operator ann");
        assertEquals(
                "{'name':'logs','extents':4,'waitsFor':['server-3']}",
                report.at("/volumes/1").toString().replace('"', '\''));
        assertTrue(report.get("done").asBoolean());
        assertEquals("ann", site.view("db").extents().getFirst().overrides().getFirst().operator());
        assertResumed();
    }

    @Test
    void resumesADeletedParent() {
        ashlar("snapshot create db@s");
        ashlar("snapshot clone db@s clone");
        ashlar("snapshot clone db@s other"); // a single clone would be flattened
        ashlar("volume delete db --snapshots");
        loseTheSite();
        assertRefused(1, "", "db~1");
        assertContains(ashlar("resume --accept-loss"), "Resumed 4 volumes");
        assertResumed();
    }

    @Test
    void givesUpAFailedDiskOfALiveServer() {
        loseTheSite();
        site.coordinator.paused = true;
        site.start("server-3");
        site.failDisk("server-3");
        site.coordinator.paused = false;
        assertRefused(
                1, "--accept-loss --without server-3", "'server-3' is alive", "omit --without");
        ashlar("resume --accept-loss");
        assertResumed();
    }

    @Test
    void namesAVolumeThatItCannotHelp() {
        create("single", 1);
        ashlar("mirror move single --from %s --to server-3".formatted(site.holder("single", 0)));
        loseTheSite();
        assertContains(
                ashlar(1, "resume --accept-loss"),
                "Resumed 2 volumes",
                "volume 'single' stays unavailable",
                "'ashlar explain single'");
        assertEquals(List.of(), site.view("single").extents().getFirst().overrides());
    }

    @Test
    void givesUpNoServerThatWasNotNamed() {
        loseTheSite();
        site.stop("server-2");
        assertRefused(
                1,
                "--accept-loss --without server-3",
                "volume 'db' stays unavailable",
                "server-2 and server-3");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void isRepeatedAfterALostReply(int lostAt) {
        loseTheSite();
        AtomicInteger commands = new AtomicInteger();
        site.afterCommand =
                _ -> {
                    if (commands.incrementAndGet() == lostAt) {
                        throw new StorageException(ErrorCode.UNAVAILABLE, "the reply was lost");
                    }
                };
        assertContains(
                ashlar(1, "resume --accept-loss"),
                "the reply was lost",
                "of 2 volumes were resumed: run 'ashlar resume' again");
        site.settle();
        ashlar("resume --accept-loss");
        assertResumed();
    }

    @Test
    void refusesAServerThatHasASession() {
        loseTheSite();
        assertRefused(
                1,
                "--accept-loss --without server-2",
                "'server-2' is alive",
                "nothing was changed");
        site.server("server-3").firewalled = true;
        site.start("server-3");
        assertRefused(1, "--accept-loss", "'server-3' is alive", "nothing was changed");
    }

    @Test
    void refusesAServerThatAcceptsConnections() throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            site.server("server-3").address =
                    new HostPort(
                            listener.getInetAddress().getHostAddress(), listener.getLocalPort());
            site.start("server-3");
            loseTheSite();
            assertRefused(
                    1,
                    "--accept-loss",
                    "'server-3' sends no heartbeats, but is running",
                    "nothing was changed");
        }
    }

    @Test
    void refusesAServerThatReturnsBeforeTheReply() {
        loseTheSite();
        assertContains(
                onTerminal(
                        1,
                        () -> {
                            site.start("server-3");
                            return "y";
                        }),
                "'server-3' is alive",
                "nothing was changed");
        assertNoOverrides();
    }

    @Test
    void givesUpNoServerThatFailsBeforeTheReply() {
        loseTheSite();
        assertContains(
                onTerminal(
                        1,
                        () -> {
                            site.stop("server-2");
                            return "y";
                        }),
                "also lost its mirror on server 'server-2'",
                "run 'ashlar resume' again");
        assertNoOverrides();
    }

    @Test
    void refusesBadNames() {
        loseTheSite();
        assertRefused(1, "--accept-loss --without server-3,sever-2", "no server 'sever-2'");
        assertRefused(1, "--accept-loss --without Server_3", "Server_3");
        assertRefused(1, "--accept-loss --operator=", "the operator must be");
    }
}
