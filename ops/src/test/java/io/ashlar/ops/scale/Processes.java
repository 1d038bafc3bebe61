package io.ashlar.ops.scale;

import io.ashlar.common.config.HostPort;
import io.ashlar.ops.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Controls a running {@code ops/local-cluster}, and measures the resource use of its processes. */
record Processes(String script, Path directory) {

    /** Runs the script; returns what it printed. */
    String control(String... words) {
        List<String> command = new ArrayList<>(List.of(script));
        command.addAll(List.of(words));
        command.addAll(List.of("--dir", directory.toString()));
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(output);
            }
            return output;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private JsonNode env() {
        return Json.MAPPER.readTree(control("env"));
    }

    String group() {
        return env().get("metadata").asString();
    }

    /** Returns the NBD addresses, in server order. */
    List<HostPort> nbd() {
        List<HostPort> all = new ArrayList<>();
        env().get("nbd")
                .forEach(uri -> all.add(HostPort.parse(URI.create(uri.asString()).getAuthority())));
        return all;
    }

    /** Returns the servers' metrics endpoints. */
    List<String> serverMetrics() {
        return env().get("metrics").properties().stream()
                .filter(process -> process.getKey().startsWith("server"))
                .map(process -> process.getValue().asString())
                .toList();
    }

    /** Returns the total number of requests that these servers have sent to metadata peers. */
    static double metadataRequests(List<String> endpoints) {
        if (endpoints.isEmpty()) {
            throw new IllegalStateException("the cluster exports no metrics; use a new directory");
        }
        return endpoints.stream().mapToDouble(Processes::metadataRequests).sum();
    }

    private static double metadataRequests(String endpoint) {
        return samples(endpoint, "ashlar_metadata_client_requests_total").findFirst().orElseThrow();
    }

    /** Returns the values of a metric, one for each combination of labels. */
    static DoubleStream samples(String endpoint, String name) {
        try (InputStream in = URI.create("http://" + endpoint + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the total size of all process logs. */
    long logBytes() {
        return running().keySet().stream()
                .mapToLong(name -> directory.resolve(name).resolve("log").toFile().length())
                .sum();
    }

    SortedMap<String, ProcessHandle> running() {
        SortedMap<String, ProcessHandle> all = new TreeMap<>();
        env().get("pids")
                .properties()
                .forEach(pid ->
                        ProcessHandle.of(pid.getValue().asLong())
                                .ifPresent(process -> all.put(pid.getKey(), process)));
        return all;
    }

    ProcessHandle process(String name) {
        return Objects.requireNonNull(running().get(name));
    }

    /**
     * Runs the work, prints each process's CPU, memory and threads, and returns the elapsed
     * seconds.
     */
    double measure(Runnable work) {
        SortedMap<String, ProcessHandle> all = running();
        Map<String, Double> cpu = new HashMap<>();
        all.forEach((name, process) -> cpu.put(name, -cpuSeconds(process)));
        double seconds = Timing.seconds(work);
        all.forEach((name, process) -> cpu.merge(name, cpuSeconds(process), Double::sum));
        all.forEach((name, process) ->
                System.out.printf(
                        "  %-10s %.3f cores, %d MiB (at most %d), %d threads%n",
                        name,
                        cpu.getOrDefault(name, 0.0) / seconds,
                        status(process, "VmRSS") >> 10,
                        status(process, "VmHWM") >> 10,
                        status(process, "Threads")));
        return seconds;
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    static long status(ProcessHandle process, String field) {
        return Long.parseLong(
                lines(Path.of("/proc/" + process.pid() + "/status"), field)
                        .getFirst()
                        .replaceAll("\\D", ""));
    }

    /** Returns the lines of a process's log that contain the text. */
    List<String> logged(String name, String text) {
        return lines(directory.resolve(name).resolve("log"), text);
    }

    static List<String> lines(Path file, String text) {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.filter(line -> line.contains(text)).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
