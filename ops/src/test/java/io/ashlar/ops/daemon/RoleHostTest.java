package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The real stand-in script against a host whose daemons record what happens to them. */
@Timeout(60)
class RoleHostTest {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final List<Process> standIns = new ArrayList<>();
    private Optional<RoleHost> host = Optional.empty();

    @TempDir private Path scratch;

    @BeforeEach
    void startHost() {
        host = RoleHost.start(socket(), this::execute);
    }

    @AfterEach
    void stop() throws IOException {
        standIns.forEach(Process::destroyForcibly);
        host.orElseThrow().close();
    }

    private Path socket() {
        return scratch.resolve("roles/socket");
    }

    private int execute(List<String> arguments, PrintWriter output) {
        String name = arguments.getFirst();
        if (arguments.contains("--wrong")) {
            output.println("ashlar: wrong " + arguments);
            return 2;
        }
        HangupSignal.reads(
                List.of(() -> {
                    events.add("reload " + name);
                    return name;
                }));
        Daemon.serve(
                name,
                Optional.of(scratch.resolve(name)),
                () -> events.add("stop " + name),
                () -> events.add("start " + name));
        return 0;
    }

    /** Without a host, the stand-in prints its arguments. */
    private Process start(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("bin/run-in-agent", socket().toString(), "/bin/echo"));
        command.addAll(List.of(arguments));
        standIns.add(new ProcessBuilder(command).redirectErrorStream(true).start());
        return standIns.getLast();
    }

    private Process startRole(String name) throws Exception {
        Process standIn = start(name);
        assertTrue(standIn.inputReader().readLine().contains("runs in the process of the agent"));
        assertEquals("start " + name, events.take());
        return standIn;
    }

    @Test
    void eachRoleGetsTheSignalsOfItsOwnStandIn() throws Exception {
        Process runner = startRole("runner");
        Process api = startRole("api");
        assertEquals(api.pid() + "\n", Files.readString(scratch.resolve("api")));

        new ProcessBuilder("sh", "-c", "kill -HUP " + api.pid()).start().waitFor();
        assertEquals("reload api", events.take());
        runner.toHandle().destroy();
        assertEquals(0, runner.waitFor());
        assertEquals(List.of("stop runner"), List.copyOf(events));
        assertTrue(api.isAlive());
    }

    @Test
    void aRoleEndsWithItsStandInAndBeforeItsSuccessorStarts() throws Exception {
        startRole("api").destroyForcibly();
        start("api");
        assertEquals("stop api", events.take());
        assertEquals("start api", events.take());
    }

    @Test
    void aRefusedStartHasItsMessageAndItsExitCode() throws Exception {
        Process api = start("api", "--wrong", "a b");
        assertEquals(
                "ashlar: wrong [api, --wrong, a b]", api.inputReader().readAllLines().getLast());
        assertEquals(2, api.waitFor());
    }

    @Test
    void whatTheHostDoesNotAcceptRunsByItself() throws Exception {
        assertEquals("server\n", start("server").inputReader().readAllAsString());
        assertEquals("api a\nb\n", start("api", "a\nb").inputReader().readAllAsString());
        host.orElseThrow().close();
        assertEquals("api\n", start("api").inputReader().readAllAsString());
        assertFalse(events.contains("start api"));
    }
}
