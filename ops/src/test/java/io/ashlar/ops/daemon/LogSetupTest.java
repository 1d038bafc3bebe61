package io.ashlar.ops.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests what a child process logs with the configuration that Logback discovers. */
class LogSetupTest {

    /** Logs one line with each component's logger. */
    static final class Speaker {
        private Speaker() {}

        public static void main(String[] args) {
            LoggerFactory.getLogger(Daemon.class).info("ours");
            LoggerFactory.getLogger("org.apache.ratis.Log").info("a step");
            LoggerFactory.getLogger("org.apache.ratis.Log").warn("trouble");
            LoggerFactory.getLogger("org.apache.ratis.grpc.Call").warn("a call");
            for (int i = 0; i < Integer.getInteger("repeats", 0); i++) {
                LoggerFactory.getLogger("io.grpc.Stream").warn("stream {} broke", i);
            }
        }
    }

    private static List<String> logged(String... properties) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(properties));
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), Speaker.class.getName()));
        Process process = new ProcessBuilder(command).start();
        List<String> lines = process.errorReader().readAllLines();
        assertEquals(List.of(), process.inputReader().readAllLines());
        assertEquals(0, process.waitFor(), lines::toString);
        return lines;
    }

    @Test
    void aCommandLogsNothing() throws Exception {
        assertEquals(List.of(), logged());
        assertEquals(List.of(), logged("-Dlogback.configurationFile=not-there.xml"));
    }

    @Test
    void aDaemonLogsItsOwnLinesAndRatisWarnings() throws Exception {
        List<String> lines = logged("-Dashlar.log=INFO", "-Dashlar.log.ratis=WARN");
        String time = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z ";
        assertEquals(2, lines.size(), lines::toString);
        assertTrue(lines.get(0).matches(time + "INFO  Daemon ours"), lines::toString);
        assertTrue(lines.get(1).matches(time + "WARN  Log trouble"), lines::toString);
    }

    @Test
    void repeatedLinesOfLibrariesAreRateLimited() throws Exception {
        assertEquals(RepeatedLines.MAX_LINES, logged("-Dashlar.log=WARN", "-Drepeats=1000").size());
    }

    @Test
    void anOperatorsFileReplacesAllOfIt(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(
                        directory.resolve("log.xml"),
                        """
                        <configuration>
                          <appender name="e" class="ch.qos.logback.core.ConsoleAppender">
                            <target>System.err</target>
                            <encoder><pattern>%msg%n</pattern></encoder>
                          </appender>
                          <root level="WARN"><appender-ref ref="e"/></root>
                        </configuration>
                        """);
        assertEquals(List.of("trouble", "a call"), logged("-Dlogback.configurationFile=" + file));
    }
}
