package io.ashlar.ops.tool;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Runs an external program and captures its output, with standard error merged in. */
public final class Tool {

    private final String program;
    private final String debianPackage;
    private final boolean ends;
    private final byte[] input;

    /**
     * Names a program, which is looked up in the PATH when it is run.
     *
     * @param debianPackage the package to suggest if the program is missing
     */
    public Tool(String program, String debianPackage) {
        this(program, debianPackage, false, new byte[0]);
    }

    private Tool(String program, String debianPackage, boolean ends, byte[] input) {
        this.input = input;
        this.program = program;
        this.debianPackage = debianPackage;
        this.ends = ends;
    }

    /** A copy whose child process is terminated when this process is. */
    public Tool endingWithUs() {
        return new Tool(program, debianPackage, true, input);
    }

    /** A copy whose program reads these bytes, which must fit into a pipe. */
    public Tool reading(byte[] bytes) {
        return new Tool(program, debianPackage, ends, bytes.clone());
    }

    /**
     * Runs the program, requires exit code 0, and parses its output as JSON from the first brace
     * on.
     */
    public JsonNode json(String... arguments) {
        String output = run(arguments);
        return parse(output, output.length());
    }

    /**
     * Runs the program and requires exit code 0.
     *
     * @param onLine receives each line, whether it ends in a line feed or a carriage return
     * @return the whole output
     */
    public String run(Consumer<String> onLine, String... arguments) {
        return require(
                line -> {
                    onLine.accept(line);
                    return true;
                },
                arguments);
    }

    /**
     * Runs a program whose output has one JSON object in each line, as an element of an array of
     * any length.
     */
    public void jsonLines(Consumer<JsonNode> use, String... arguments) {
        require(
                line -> {
                    boolean object = line.startsWith("{") || line.startsWith("[{");
                    if (object) {
                        use.accept(parse(line, line.lastIndexOf('}') + 1));
                    }
                    return !object;
                },
                arguments);
    }

    /** Parses the text from its first brace up to {@code end}. */
    private JsonNode parse(String text, int end) {
        try {
            return Json.MAPPER.readTree(text.substring(Math.max(0, text.indexOf('{')), end));
        } catch (JacksonException e) {
            throw new StorageException(ErrorCode.IO, program + " printed no JSON: " + text, e);
        }
    }

    private String require(Predicate<String> onLine, String... arguments) {
        Ended ended = end(onLine, arguments);
        if (ended.code != 0) {
            throw ended.failure(program);
        }
        return ended.output;
    }

    /** Runs the program, requires exit code 0, and returns its output. */
    public String run(String... arguments) {
        return run(_ -> {}, arguments);
    }

    /** Runs the program and returns its result, whatever the exit code. */
    public Ended end(String... arguments) {
        return end(_ -> true, arguments);
    }

    /** Runs the program as a test: exit code 0 means true, 1 means false, and others throw. */
    public boolean says(String... arguments) {
        Ended ended = end(_ -> true, arguments);
        if (ended.code > 1) {
            throw ended.failure(program);
        }
        return ended.code == 0;
    }

    /** The exit code and output of a program. */
    public record Ended(int code, String output) {

        /** An exception that reports the exit code and the output. */
        public StorageException failure(String program) {
            return new StorageException(
                    ErrorCode.IO, program + " exited with code " + code + ": " + output.strip());
        }
    }

    /** {@code onLine} receives each line, and returns whether the result is to keep it. */
    private Ended end(Predicate<String> onLine, String... arguments) {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(Arrays.asList(arguments));
        try {
            Process process = start(command);
            try (IfEnded _ = new IfEnded(ends ? process::destroy : () -> {})) {
                try (OutputStream to = process.getOutputStream()) {
                    to.write(input);
                }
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

    /** Callers parse the output, so it must be UTF-8, untranslated, and have decimal points. */
    private static Process start(List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C.UTF-8");
        builder.environment().remove("LANGUAGE");
        return builder.start();
    }

    private static String read(Reader from, Predicate<String> onLine) throws IOException {
        StringBuilder all = new StringBuilder();
        StringBuilder line = new StringBuilder();
        for (int c = from.read(); c >= 0; c = from.read()) {
            if (c == '\r' || c == '\n') {
                if (onLine.test(line.toString())) {
                    all.append(line).append((char) c);
                }
                line.setLength(0);
            } else {
                line.append((char) c);
            }
        }
        return all.append(line).toString();
    }
}
