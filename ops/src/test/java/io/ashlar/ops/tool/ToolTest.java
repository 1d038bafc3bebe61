package io.ashlar.ops.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ToolTest {

    /** A child process that is terminated while its tool is running. */
    static final class Caller {

        private Caller() {}

        public static void main(String[] args) {
            new Tool("sh", "dash")
                    .endingWithUs()
                    .run(System.out::println, "-c", "echo $$; exec sleep 600");
            System.out.println("went on");
        }
    }

    @Test
    void endsWithTheProcessThatRunsIt() throws Exception {
        Process caller =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-cp",
                                System.getProperty("java.class.path"),
                                Caller.class.getName())
                        .start();
        try (BufferedReader said = caller.inputReader()) {
            ProcessHandle tool = ProcessHandle.of(Long.parseLong(said.readLine())).orElseThrow();
            caller.toHandle().destroy(); // Process.destroy would close the stream being read
            tool.onExit().get(1, TimeUnit.MINUTES);
            assertTrue(caller.waitFor(1, TimeUnit.MINUTES));
            assertEquals(0, said.lines().count(), "what follows the tool did not run");
        } finally {
            caller.destroyForcibly();
        }
    }
}
