package io.ashlar.ops.cli;

import static io.ashlar.ops.testing.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.ashlar.ops.cli.config.OptionsFile;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the daemons' configuration files. */
class OptionsFileTest {

    private static final String SERVER =
            """
            # ours
            name = s1
            dir=/data # here
            device = /disk-1=2GiB
            device = "/disk-2"
            Resync_Rate = 64MiB
            """;

    @TempDir Path scratch;

    private final StringWriter out = new StringWriter();
    private final CommandLine root = new CommandRunner().commandLine(out, out);

    private Path file(String name, String text) throws IOException {
        return Files.writeString(scratch.resolve(name), text);
    }

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        return Ashlar.execute(root, arguments);
    }

    @Test
    void aMistakeInTheListOfPeersIsNamedWithItsLine() throws IOException {
        String path = file("metadata.conf", "id = m1\npeers = m1@a:1,m2@b\n").toString();
        assertEquals(1, run("config", "check", path));
        assertTrue(out.toString().contains("line 2"), out.toString());
        assertTrue(out.toString().contains("'m2@b' is not id@host:port"), out.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct-writes", "inline-io"})
    void aSwitchIsOnOrOff(String option) throws IOException {
        String server = "name = s1\ndir = /data\n" + option + " = ";
        assertEquals(
                0,
                run("config", "check", file("server.conf", server + "off").toString()),
                out::toString);
        assertEquals(1, run("config", "check", file("server.conf", server + "maybe").toString()));
    }

    @Test
    void optionsOfTheCommandLineWinOverThoseOfTheFile() throws IOException {
        String path = file("server.conf", SERVER).toString();

        String[] all = OptionsFile.expand(root, "server", "--config", path, "--name", "s2");

        assertEquals(
                List.of(
                        "server",
                        "--dir=/data",
                        "--device=/disk-1=2GiB",
                        "--device=/disk-2",
                        "--resync-rate=64MiB",
                        "--config",
                        path,
                        "--name",
                        "s2"),
                List.of(all));
    }

    @Test
    void readsAFileSavedOnWindows() throws IOException {
        Path saved =
                Files.write(
                        scratch.resolve("saved"),
                        ("\uFEFF" + SERVER.replace("\n", "\r\n").replace(" = ", "\u00A0= "))
                                .getBytes(StandardCharsets.UTF_16LE));

        assertEquals(
                OptionsFile.read(file("server.conf", SERVER)).lines(),
                OptionsFile.read(saved).lines());
    }

    @Test
    void checkNamesEveryWrongLine() throws IOException {
        Path wrong =
                file(
                        "server.conf",
                        "name = a\nzome = b\nname = c\nmap-memory = 1 apple\nnbd = here\n");

        assertEquals(1, run("config", "check", wrong.toString()));

        List<String> lines = out.toString().lines().toList();
        assertEquals(4, lines.size(), out::toString);
        assertTrue(lines.get(0).contains("line 2 has 'zome'"), out::toString);
        assertTrue(lines.get(0).endsWith("; did you mean 'zone'?"), out::toString);
        assertTrue(lines.get(1).contains("line 3 gives name again, after line 1"), out::toString);
        assertTrue(lines.get(2).contains("line 4 has a wrong value"), out::toString);
        assertTrue(lines.get(2).contains("'1 apple' is not a size"), out::toString);
        assertTrue(lines.get(3).contains("line 5 has a wrong value"), out::toString);
        assertEquals(0, run("config", "check", file("b.conf", SERVER).toString()), out::toString);
    }

    @Test
    void aDaemonNamesTheFirstWrongLine() throws IOException {
        Path wrong = file("metadata.conf", "id = m1\nidd = m1\n");

        assertEquals(2, run("metadata", "--config=" + wrong));

        assertEquals(1, out.toString().lines().count(), out::toString);
        assertTrue(out.toString().contains("metadata.conf: line 2 "), out::toString);
    }

    @Test
    void theCheckOfAnAgentIncludesTheFilesThatItNames() throws IOException {
        Path api = file("api.conf", "listen = 192.0.2.1:10881\n");
        Path runner = scratch.resolve("runner.conf");
        Path agent = file("agent.conf", "runner = " + runner + "\napi = " + api + "\n");

        assertEquals(1, run("config", "check", agent.toString()));
        assertTrue(out.toString().contains(runner.toString()), out::toString);
        assertTrue(out.toString().contains("api.conf: line 1 "), out::toString);

        file("runner.conf", "name = r1\n");
        file("api.conf", "listen = 127.0.0.1:10881\n");
        assertEquals(0, run("config", "check", agent.toString()), out::toString);
    }

    @Test
    void theExamplesHaveEveryOption() throws IOException {
        List<String> commands = List.of("server", "metadata", "attach", "runner", "api");
        for (String command : commands) {
            assertEquals(0, run("config", "example", command), out::toString);
            Files.writeString(Path.of("target", command + ".conf"), out.toString());
        }
        for (String command : commands) {
            Path shipped = Path.of("package", "examples", command + ".conf");
            Path made = Path.of("target", command + ".conf");
            assertEquals(
                    Files.readString(shipped),
                    Files.readString(made),
                    "options have changed: cp ops/" + made + " ops/" + shipped);
        }
    }

    @Test
    void initWritesTheFilesForOneHost() throws IOException {
        String[] init = {
            "config", "init", "--peers", "a,b,c", "--address", "b", "--to", scratch.toString()
        };
        assertEquals(1, run(init));
        assertTrue(out.toString().contains("--trusted-network"), out::toString);

        String[] trusted = List.of(init).toArray(new String[init.length + 1]);
        trusted[init.length] = "--trusted-network";
        assertEquals(0, run(trusted), out::toString);

        for (String name : List.of("metadata", "server")) {
            Path file = scratch.resolve(name + ".conf");
            assertEquals(0, run("config", "check", file.toString()), out::toString);
        }
        String server = Files.readString(scratch.resolve("server.conf"));
        assertTrue(server.contains("name = s2\n"), server);
        assertTrue(server.contains("metadata = a:10801,b:10801,c:10801\n"), server);
        assertEquals(1, run(trusted), "it overwrites files");
    }

    @Test
    void initNamesEachDeviceByItsAbsolutePath() {
        assertEquals(0, initWithDevices("/disk 1=2TiB", "disk-2"), out::toString);

        Path file = scratch.resolve("server.conf");
        assertEquals(0, run("config", "check", file.toString()), out::toString);
        assertEquals(
                List.of("/disk 1=2TiB", Path.of("disk-2").toAbsolutePath().toString()),
                OptionsFile.read(file).lines().stream()
                        .filter(line -> line.name().equals("device"))
                        .map(OptionsFile.Line::value)
                        .toList());
    }

    @Test
    void initWritesNothingIfTheServerWouldRefuseOrMisreadADevice() {
        for (String second : List.of("/disk", "/disk #2", "/disk\nzone", "/other=large")) {
            assertEquals(1, initWithDevices("/disk", second), second);
            assertTrue(Files.notExists(scratch.resolve("metadata.conf")), second);
        }
    }

    private int initWithDevices(String first, String second) {
        return run(
                "config",
                "init",
                "--peers=a",
                "--address=a",
                "--trusted-network",
                "--to=" + scratch,
                "--device=" + first,
                "--device=" + second);
    }

    @Test
    void refusesALineOfAnotherForm() throws IOException {
        Path file = file("x", "name = a\nzone b\n");

        assertFails("line 2 is not 'NAME = VALUE'", () -> OptionsFile.read(file));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "device = /disk-1,/disk-2",
                "device = disk-1,disk-2",
                "nbd = 127.0.0.1:1,127.0.0.1:2",
                "dir = '/data'",
                "dir = \"/data #1\"",
                "dir = /data ; the fast disk",
                "zone =",
                "name =",
                "name = S 1"
            })
    void checkAndTheDaemonRefuseALineThatWouldBeMisread(String line) throws IOException {
        String path = file("server.conf", "shards = 1\n" + line).toString();

        assertEquals(1, run("config", "check", path), out::toString);
        String report = out.toString();
        assertTrue(report.contains("line 2 has"), report);
        assertEquals(2, run("server", "--config", path));
        assertEquals("ashlar: " + report, out.toString());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shards = 0",
                "nbd-tls = mutual",
                "nvme-tls = required",
                "nvme = a,b",
                "device-class = /other=ssd"
            })
    void checkAppliesTheRulesOfTheDaemon(String line) throws IOException {
        assertEquals(1, run("config", "check", file("server.conf", line).toString()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "device = \"/a, b ; c\"",
                "device = /a,b",
                "nbd-also = 127.0.0.1:1, 127.0.0.2:1"
            })
    void acceptsQuotedValuesAndRealLists(String line) throws IOException {
        assertEquals(
                0, run("config", "check", file("server.conf", line).toString()), out::toString);
    }
}
