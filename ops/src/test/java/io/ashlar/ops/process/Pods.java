package io.ashlar.ops.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs daemons as Kubernetes does: each process has its own IP address, on loopback, and all use
 * the same ports. The metadata peers have DNS names, which a hosts file resolves.
 */
final class Pods implements AutoCloseable {

    static final List<String> PEERS = List.of("m1", "m2", "m3");

    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** A group accepts servers on loopback only if its own names are loopback names. */
    private static final String DOMAIN = ".metadata.localhost";

    private static final int PORTS = 3;

    private record Pod(int host, Path directory, Program program) {}

    private final Path root;

    private final int port = freePorts();
    private final Map<String, Pod> pods = new HashMap<>();
    private final List<Program> programs = new ArrayList<>();

    Pods(Path root) {
        this.root = root;

        updateDns();
    }

    /** Returns the first of some consecutive free ports, below Linux's ephemeral range. */
    private static int freePorts() {
        while (true) {
            int first = ThreadLocalRandom.current().nextInt(10_000, 32_000);
            if (IntStream.range(first, first + PORTS).allMatch(Pods::isFree)) {
                return first;
            }
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private static String ip(int host) {
        return "127.0.36." + host;
    }

    private Pod pod(String name) {
        return Objects.requireNonNull(pods.get(name));
    }

    /** Returns the last byte of a daemon's IP address. */
    int host(String name) {
        return pod(name).host();
    }

    Program program(String name) {
        return pod(name).program();
    }

    String uri(int host, String volume) {
        return "nbd://" + ip(host) + ":" + (port + 1) + "/" + volume;
    }

    /** Makes the peers' names resolve to their current addresses. */
    void updateDns() {
        StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
        PEERS.stream()
                .filter(pods::containsKey)
                .forEach(peer -> hosts.append(ip(host(peer)) + " " + peer + DOMAIN + "\n"));
        try {
            Files.move(
                    Files.writeString(root.resolve("hosts.new"), hosts),
                    root.resolve("hosts"),
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a peer or server at an address, with the directory that it had before. */
    void start(String name, int host) {
        start(name, host, pods.containsKey(name) ? pod(name).directory() : root.resolve(name));
    }

    /**
     * Starts a daemon at a new address, while the connections to its old one stay open and silent.
     */
    void moveSilently(String name, int host) {
        program(name).pause();
        Path copy = root.resolve(name + "-" + host);
        Program.run(LIMIT, "cp", "-a", pod(name).directory().toString(), copy.toString());
        start(name, host, copy);
    }

    private void start(String name, int host, Path directory) {
        String own = ip(host) + ":" + port;
        String options =
                PEERS.contains(name)
                        ? "metadata --id %s --listen %s --peers %s"
                                .formatted(
                                        name,
                                        own,
                                        PEERS.stream()
                                                .map(peer ->
                                                        peer + "@" + peer + DOMAIN + ":" + port)
                                                .collect(Collectors.joining(",")))
                        : "server --name %s --peer %s --nbd %s:%d"
                                .formatted(name, own, ip(host), port + 1);
        List<String> command = command(options.split(" ", -1));
        command.addAll(
                List.of("--dir", directory.toString(), "--metrics", ip(host) + ":" + (port + 2)));
        if (!PEERS.contains(name)) {
            command.addAll(List.of("--device", directory.resolve("device") + "=1GiB"));
        }
        Program program = Program.start(command);
        programs.add(program);
        pods.put(name, new Pod(host, directory, program));
    }

    /** Kills a daemon, and waits until it has exited. */
    void kill(String name) {
        program(name).kill();
        String _ = program(name).end(LIMIT);
    }

    /** Runs an {@code ashlar} command that must succeed, and returns its output. */
    String ashlar(String... words) {
        try {
            return Program.run(LIMIT, command(words).toArray(String[]::new));
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "\n" + logs(), e);
        }
    }

    /**
     * Each process gets its own session, as with {@code ops/local-cluster}. Linux divides CPU time
     * between sessions (autogroup scheduling), so the daemons of a concurrent test would starve a
     * cluster that had only one.
     */
    private List<String> command(String... words) {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "setsid",
                                "env",
                                "ASHLAR_JAVA_OPTS=%s -Djdk.net.hosts.file=%s"
                                        .formatted(
                                                System.getenv()
                                                        .getOrDefault("ASHLAR_JAVA_OPTS", ""),
                                                root.resolve("hosts")),
                                "bin/ashlar",
                                "--metadata",
                                PEERS.stream()
                                        .map(peer -> peer + DOMAIN + ":" + port)
                                        .collect(Collectors.joining(","))));
        command.addAll(List.of(words));
        return command;
    }

    /** Returns the status code and the body of a GET request, or the reason why there is none. */
    String get(String name, String path) {
        URI uri = URI.create("http://" + ip(host(name)) + ":" + (port + 2) + path);
        try {
            HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
            http.setReadTimeout((int) LIMIT.toMillis());
            int status = http.getResponseCode();
            try (InputStream body =
                    status == HttpURLConnection.HTTP_OK
                            ? http.getInputStream()
                            : http.getErrorStream()) {
                return body == null
                        ? status + ""
                        : (status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8))
                                .strip();
            }
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Waits until the answer to a GET request begins with some text. */
    void await(String name, String path, String answer) {
        Await.until(
                name + path + " answers " + answer,
                LIMIT,
                () -> get(name, path) + "\n" + logs(),
                seen -> seen.startsWith(answer) || !program(name).running());
        assertTrue(program(name).running(), program(name)::output);
    }

    /** Returns the output of all daemons, because one may be waiting for another. */
    private String logs() {
        return pods.entrySet().stream()
                .map(pod -> pod.getKey() + ":\n" + pod.getValue().program().output())
                .sorted()
                .collect(Collectors.joining("\n"));
    }

    void awaitReady(List<String> names) {
        names.forEach(name -> await(name, "/readyz", "200 ok"));
    }

    /** Waits until every process has exited, so that the directories can be deleted. */
    @Override
    public void close() {
        programs.forEach(Program::kill);
        for (Program program : programs) {
            String _ = program.end(LIMIT);
            program.close();
        }
    }
}
