package io.ashlar.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Tests the options and jars that {@code bin/ashlar} passes to the JVM, using a fake {@code java}.
 */
class LauncherTest {

    private static final Path LAUNCHER = Path.of("bin", "ashlar");

    @TempDir Path scratch;

    @BeforeEach
    void makeAJavaThatPrintsItsArguments() throws IOException {
        Path java = scratch.resolve("jdk/bin/java");
        Files.createDirectories(java.getParent());
        Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
        assertTrue(java.toFile().setExecutable(true));
        Files.writeString(scratch.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    }

    private static Path install(Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.copy(LAUNCHER.resolveSibling("find-java"), folder.resolve("find-java"));
        return Files.copy(LAUNCHER, folder.resolve("ashlar"));
    }

    private Path installDistribution() throws IOException {
        Files.createDirectories(scratch.resolve("lib"));
        Files.writeString(scratch.resolve("lib/some.jar"), "");
        return install(scratch.resolve("bin"));
    }

    private List<String> start(Path launcher, List<String> words) throws Exception {
        return start(launcher, words, Map.of(), 0);
    }

    private List<String> start(
            Path launcher, List<String> words, Map<String, String> environment, int exitCode)
            throws Exception {
        List<String> command = new ArrayList<>(List.of("bash", launcher.toString()));
        command.addAll(words);
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .putAll(
                        Map.of(
                                "JAVA25_HOME", scratch.resolve("jdk").toString(),
                                "ASHLAR_BUILD", "never",
                                "ASHLAR_JAVA_OPTS", "-Dfor=all",
                                "ASHLAR_DAEMON_JAVA_OPTS", "-Dfor=daemons -Xmx1g"));
        builder.environment().remove("HOME"); // as in a systemd unit without User=
        builder.environment().put("TMPDIR", scratch.toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        List<String> lines = process.inputReader().readAllLines();
        assertEquals(exitCode, process.waitFor(), lines::toString);
        return lines;
    }

    /** Returns the words that name each subcommand, recursively. */
    private static List<List<String>> commands(CommandLine parent, List<String> path) {
        List<List<String>> all = new ArrayList<>();
        parent.getSubcommands()
                .forEach((name, command) -> {
                    List<String> words = new ArrayList<>(path);
                    words.add(name);
                    all.add(words);
                    all.addAll(commands(command, words));
                });
        return all;
    }

    @Test
    void anAgentWithARunnerOrAnApiHasTheHeapsOfBoth() throws Exception {
        Path launcher = installDistribution();
        Map<String, String> memory = Map.of("ASHLAR_MEMORY_MIB", "8192");
        Path file = Files.writeString(scratch.resolve("agent.conf"), "#api = api.conf\n");
        List<String> configured = List.of("agent", "--config", file.toString());
        assertTrue(start(launcher, configured, memory, 0).contains("-Xmx128m"));

        Files.writeString(file, "api = api.conf\n");
        for (List<String> agent :
                List.of(
                        configured,
                        List.of("agent", "--config=" + file),
                        List.of("agent", "--runner", "runner.conf"))) {
            assertTrue(start(launcher, agent, memory, 0).contains("-Xmx4096m"), agent::toString);
        }
    }

    @Test
    void onlyDaemonsGetTheOptionsOfDaemons() throws Exception {
        Path launcher = installDistribution();
        List<String> common = new ArrayList<>();
        for (OptionSpec option : CommandRunner.commands().getCommandSpec().options()) {
            if (option.arity().min() > 0) {
                common.addAll(List.of(option.longestName(), "value"));
            }
        }
        List<List<String>> daemons =
                List.of(List.of("metadata"), List.of("server"), List.of("runner"), List.of("api"));
        List<List<String>> commands = commands(CommandRunner.commands(), List.of());
        assertTrue(commands.containsAll(daemons), commands::toString);

        for (List<String> words : commands) {
            List<String> invocation = new ArrayList<>(common);
            invocation.add(words.getFirst());
            invocation.addAll(common);
            invocation.addAll(words.subList(1, words.size()));
            invocation.addAll(List.of("--name", "list"));
            List<String> started = start(launcher, invocation);

            assertTrue(started.contains("-Dfor=all"), started::toString);
            assertTrue(started.contains("-Djava.io.tmpdir=" + scratch), started::toString);
            assertEquals(
                    daemons.contains(words),
                    started.contains("-Dfor=daemons"),
                    () -> invocation + ": " + started);
        }
    }

    /** They keep the list of all changed ranges in memory. */
    @Test
    void commandsThatCompareSnapshotsGetALargerHeap() throws Exception {
        Path launcher = installDistribution();
        for (String command : List.of("diff", "revert")) {
            List<String> started =
                    start(
                            launcher,
                            List.of("snapshot", command, "data@monday"),
                            Map.of("ASHLAR_MEMORY_MIB", "1024"),
                            0);
            assertTrue(started.contains("-Xmx512m"), started::toString);
        }
    }

    @Test
    void onlyATransferGetsCompilerDirectives() throws Exception {
        Path launcher = installDistribution();
        String option =
                "-Dashlar.compiler.directives="
                        + launcher.toRealPath().resolveSibling("backup-compiler.json");
        assertTrue(start(launcher, List.of("backup", "create")).contains(option));
        assertTrue(start(launcher, List.of("store", "copy")).contains(option));
        assertFalse(start(launcher, List.of("bench", "db")).contains(option));
    }

    /** One backup of a large volume may need the whole heap of the backup command. */
    @ParameterizedTest
    @CsvSource({"1536, 512, 1024", "16000, 4000, 4000", "64000, 8192, 8192"})
    void backupsGetAQuarterOfTheMemoryAndDaemonsEnoughForTwo(
            String memoryMib, int commandMib, int daemonMib) throws Exception {
        Path launcher = installDistribution();
        Map<String, String> memory = Map.of("ASHLAR_MEMORY_MIB", memoryMib);
        assertTrue(
                start(launcher, List.of("backup", "list"), memory, 0)
                        .contains("-Xmx" + commandMib + "m"));
        for (String daemon : List.of("runner", "api", "csi --backup-store a=b")) {
            List<String> started = start(launcher, List.of(daemon.split(" ", -1)), memory, 0);
            assertTrue(started.contains("-Xmx" + daemonMib + "m"), started::toString);
        }
    }

    /** Otherwise the kernel would kill the daemon before its first full collection. */
    @ParameterizedTest
    @CsvSource({
        "256, '', 96",
        "512, '', 256",
        "1280, '', 1024",
        "256, -Xms128m, 1024",
        "512, -Xmn256m, 1024",
        "1024, -XX:SoftMaxHeapSize=800m, 1024"
    })
    void theHeapOfADaemonThatRunsBackupsFitsItsContainer(
            String memoryMib, String options, int heapMib) throws Exception {
        Path launcher = installDistribution();
        for (String daemon : List.of("runner", "api", "csi --backup-store a=b")) {
            List<String> started =
                    start(
                            launcher,
                            List.of(daemon.split(" ", -1)),
                            Map.of("ASHLAR_MEMORY_MIB", memoryMib, "ASHLAR_JAVA_OPTS", options),
                            0);
            assertTrue(started.contains("-Xmx" + heapMib + "m"), started::toString);
        }
    }

    /** The serial collector frees no old objects before the heap has reached its limit. */
    @ParameterizedTest
    @CsvSource({
        "4096, '', Serial",
        "16000, '', G1",
        "16000, -Xmx256m, Serial",
        "16000, -Xmx1000M, Serial",
        "16000, -XX:MaxHeapSize=1073741824, Serial",
        "16000, -Xmx256m -Xmx1025m, G1",
        "16000, -Xmn32m, Serial",
        "16000, -Xmx12g, G1",
        "16000, -XX:+UseSerialGC, Serial"
    })
    void aLargeHeapForBackupsHasG1(String memoryMib, String options, String collector)
            throws Exception {
        Path launcher = installDistribution();
        Map<String, String> environment =
                Map.of(
                        "ASHLAR_MEMORY_MIB",
                        memoryMib,
                        "ASHLAR_JAVA_OPTS",
                        options,
                        "ASHLAR_DAEMON_JAVA_OPTS",
                        "");
        for (String command : List.of("backup create", "runner", "api", "csi --backup-store a=b")) {
            List<String> started = start(launcher, List.of(command.split(" ", -1)), environment, 0);
            assertEquals("-XX:+Use" + collector + "GC", started.getFirst(), command);
            assertFalse(collector.equals("G1") && started.contains("-Xmn24m"), command);
        }
    }

    /** The JVM reads only the last of these variables after its command line. */
    @ParameterizedTest
    @CsvSource({"JAVA_TOOL_OPTIONS, G1", "JDK_JAVA_OPTIONS, G1", "_JAVA_OPTIONS, Serial"})
    void aHeapLimitThatIsOverriddenDoesNotChooseTheCollector(String variable, String collector)
            throws Exception {
        List<String> started =
                start(
                        installDistribution(),
                        List.of("backup", "create"),
                        Map.of("ASHLAR_MEMORY_MIB", "16000", variable, "-Xmx512m"),
                        0);
        assertEquals("-XX:+Use" + collector + "GC", started.getFirst());
    }

    @ParameterizedTest
    @ValueSource(strings = {"api", "csi --backup-store a=b", "server", "metadata"})
    void theUsersCollectorSizesItsYoungGeneration(String command) throws Exception {
        List<String> started =
                start(
                        installDistribution(),
                        List.of(command.split(" ", -1)),
                        Map.of("ASHLAR_JAVA_OPTS", "-XX:-UseSerialGC -XX:+UseG1GC"),
                        0);
        assertFalse(
                started.stream().anyMatch(option -> option.matches("-Xmn.*|-XX:NewRatio=.*")),
                started::toString);
    }

    /** Without C2, the JDK does not use the processor's AES instructions. */
    @ParameterizedTest
    @ValueSource(strings = {"api", "runner", "backup verify", "csi --backup-store a=b"})
    void whateverDecryptsBackupsHasTheOptimizingCompiler(String command) throws Exception {
        List<String> started = start(installDistribution(), List.of(command.split(" ", -1)));
        assertFalse(started.contains("-XX:TieredStopAtLevel=1"), started::toString);
    }

    private List<String> startServer(String memoryMib, String options, int exitCode)
            throws Exception {
        Map<String, String> environment =
                Map.of("ASHLAR_MEMORY_MIB", memoryMib, "ASHLAR_DAEMON_JAVA_OPTS", options);
        return start(installDistribution(), List.of("server"), environment, exitCode);
    }

    @ParameterizedTest
    @CsvSource({
        "512, 256, Serial",
        "24000, 256, Serial",
        "32000, 512, Serial",
        "64000, 1024, G1",
        "4000000, 8192, G1"
    })
    void aServersHeapFollowsTheMachine(String memoryMib, int heapMib, String collector)
            throws Exception {
        List<String> started = startServer(memoryMib, "", 0);

        List<String> expected =
                List.of(
                        "-Xmx" + heapMib + "m",
                        "-XX:MaxDirectMemorySize=" + heapMib + "m",
                        "-Dashlar.memory.mib=" + memoryMib,
                        "-XX:+Use" + collector + "GC");
        assertTrue(started.containsAll(expected), started::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "400, 128, Serial",
        "24000, 128, Serial",
        "32000, 512, Serial",
        "64000, 1024, G1",
        "4000000, 1024, G1"
    })
    void aPeersHeapFollowsTheMachine(String memoryMib, int heapMib, String collector)
            throws Exception {
        List<String> started =
                start(
                        installDistribution(),
                        List.of("metadata"),
                        Map.of("ASHLAR_MEMORY_MIB", memoryMib),
                        0);

        List<String> expected = List.of("-Xmx" + heapMib + "m", "-XX:+Use" + collector + "GC");
        assertTrue(started.containsAll(expected), started::toString);
        assertEquals(collector.equals("Serial"), started.contains("-XX:NewRatio=4"));
    }

    /** The JVM refuses to start with two collectors. */
    @ParameterizedTest
    @ValueSource(
            strings = {"-XX:-UseSerialGC -XX:+UseZGC", "@options", "-XX:VMOptionsFile=options"})
    void optionsThatReplaceTheSerialCollectorWorkOnALargeMachine(String options) throws Exception {
        assertFalse(startServer("256000", options, 0).contains("-XX:+UseG1GC"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Downer=a@b", "-XX:+UseDynamicNumberOfGCThreads"})
    void otherOptionsKeepG1WithAFlexibleYoungGeneration(String options) throws Exception {
        List<String> started = startServer("256000", options, 0);

        assertTrue(started.contains("-XX:+UseG1GC"), started::toString);
        assertFalse(started.contains("-XX:NewRatio=4"), started::toString);
    }

    @Test
    void theDetectedMemoryEqualsTheLimitThatJavaDetects() throws Exception {
        long bytes =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                        .getTotalMemorySize();

        List<String> started = startServer("", "", 0);

        assertTrue(started.contains("-Dashlar.memory.mib=" + (bytes >> 20)), started::toString);
    }

    @Test
    void aMemorySizeWithAUnitIsRefused() throws Exception {
        assertEquals(
                List.of("ashlar: ASHLAR_MEMORY_MIB must be a number of MiB, such as 16384: 16G"),
                startServer("16G", "", 1));
    }

    /** The list of jars exceeds a pipe's buffer, and SIGPIPE must not end the launcher. */
    @Test
    void startsWithManyJarsInALongPath() throws Exception {
        Path launcher = install(scratch.resolve("bin"));
        Files.createDirectories(scratch.resolve("lib"));
        int length = scratch.toString().length() + "/bin/../lib/100.jar".length();
        int jars = (72 << 10) / (length + 60);
        for (int i = 0; i < jars; i++) {
            Files.writeString(scratch.resolve("lib/" + "x".repeat(60) + (100 + i) + ".jar"), "");
        }

        assertTrue(start(launcher, List.of("status")).contains("status"));
    }

    @Test
    void aCopiedBuildRunsItsOwnJars() throws Exception {
        Path original = scratch.resolve("original");
        Path copy = scratch.resolve("copy");
        Path launcher = install(copy.resolve("ops/bin"));
        Path library = Files.writeString(scratch.resolve("library.jar"), "");
        Files.createDirectories(copy.resolve("ops/target"));
        Files.createDirectories(copy.resolve("common/target"));
        Files.writeString(copy.resolve("ops/target/ashlar-ops.jar"), "");
        Files.writeString(copy.resolve("common/target/ashlar-common.jar"), "");
        Files.writeString(
                copy.resolve("ops/target/class-path"),
                original.resolve("common/target/ashlar-common.jar") + ":" + library);

        List<String> started = start(launcher, List.of("status"));

        String jars = started.get(started.indexOf("-cp") + 1);
        assertTrue(jars.contains(copy.resolve("common/target/ashlar-common.jar") + ":"), jars);
        assertTrue(jars.contains(library.toString()), jars);
        assertFalse(jars.contains(original.toString()), jars);
    }
}
