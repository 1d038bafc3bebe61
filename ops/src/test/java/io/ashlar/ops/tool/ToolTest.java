package io.ashlar.ops.tool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.Map;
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

    /** A child process that prints the locale variables that its tool gets. */
    static final class LocaleCaller {

        private LocaleCaller() {}

        public static void main(String[] args) {
            System.out.print(new Tool("sh", "dash").run("-c", "echo $LC_ALL $LANGUAGE"));
        }
    }

    private static ProcessBuilder java(Class<?> main) {
        return new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                main.getName());
    }

    @Test
    void runsInTheCLocale() throws Exception {
        ProcessBuilder caller = java(LocaleCaller.class);
        caller.environment().putAll(Map.of("LC_ALL", "de_DE.UTF-8", "LANGUAGE", "de"));
        try (BufferedReader output = caller.start().inputReader()) {
            assertEquals("C.UTF-8", output.readLine());
        }
    }

    @Test
    void endsWithTheProcessThatRunsIt() throws Exception {
        Process caller = java(Caller.class).start();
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
