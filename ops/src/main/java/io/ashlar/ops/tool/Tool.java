package io.ashlar.ops.tool;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** A third-party program that does a command's work, and does it better than we would. */
public final class Tool {

    private static final ObjectMapper JSON = new ObjectMapper();

    private final String program;
    private final String debianPackage;
    private final boolean ends;

    /**
     * Names a program; it is looked for when it is run.
     *
     * @param debianPackage what to install where it is missing
     */
    public Tool(String program, String debianPackage) {
        this(program, debianPackage, false);
    }

    private Tool(String program, String debianPackage, boolean ends) {
        this.program = program;
        this.debianPackage = debianPackage;
        this.ends = ends;
    }

    /**
     * The same program, which ends when this process is told to: nobody waits for its work then.
     */
    public Tool endingWithUs() {
        return new Tool(program, debianPackage, true);
    }

    /** Runs it to a good end and returns the JSON document that it printed, after whatever else. */
    public JsonNode json(String... arguments) {
        String output = run(_ -> {}, arguments);
        try {
            return JSON.readTree(output.substring(Math.max(0, output.indexOf('{'))));
        } catch (JsonProcessingException e) {
            throw new StorageException(ErrorCode.IO, program + " printed no JSON: " + output, e);
        }
    }

    /**
     * Runs it to a good end.
     *
     * @param onLine told of every line, whether it ends in a line feed or a carriage return
     * @return all that it printed
     */
    public String run(Consumer<String> onLine, String... arguments) {
        Ended ended = end(onLine, arguments);
        if (ended.code != 0) {
            throw ended.failure(program);
        }
        return ended.output;
    }

    /** Runs it to a good end; all that it printed. */
    public String run(String... arguments) {
        return run(_ -> {}, arguments);
    }

    /** Runs it to whatever end. */
    public Ended end(String... arguments) {
        return end(_ -> {}, arguments);
    }

    /** Asks it what it answers with 0 for yes and 1 for no. */
    public boolean says(String... arguments) {
        Ended ended = end(_ -> {}, arguments);
        if (ended.code > 1) {
            throw ended.failure(program);
        }
        return ended.code == 0;
    }

    /** Its exit code, and all that it printed. */
    public record Ended(int code, String output) {

        /** The exit code as a failure. */
        public StorageException failure(String program) {
            return new StorageException(
                    ErrorCode.IO, program + " exited with code " + code + ": " + output.strip());
        }
    }

    private Ended end(Consumer<String> onLine, String... arguments) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(Arrays.asList(arguments));
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            try (IfEnded _ = new IfEnded(ends ? process::destroy : () -> {})) {
                process.getOutputStream().close();
                String output = read(process.inputReader(StandardCharsets.UTF_8), onLine);
                return new Ended(process.waitFor(), output);
            }
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.UNAVAILABLE,
                    "%s cannot be run: install the package %s".formatted(program, debianPackage),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(ErrorCode.UNAVAILABLE, program + " was interrupted", e);
        }
    }

    private static String read(Reader from, Consumer<String> onLine) throws IOException {
        StringBuilder all = new StringBuilder();
        StringBuilder line = new StringBuilder();
        for (int c = from.read(); c >= 0; c = from.read()) {
            if (c == '\r' || c == '\n') {
                onLine.accept(line.toString());
                line.setLength(0);
            } else {
                line.append((char) c);
            }
            all.append((char) c);
        }
        return all.toString();
    }
}
