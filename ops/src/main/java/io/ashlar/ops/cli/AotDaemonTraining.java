package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.Reason;
import io.ashlar.ops.daemon.Preloading;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs each daemon briefly, so that the JVM records its classes in the ahead-of-time (AOT) cache.
 * This is the last step of {@code ashlar train}. It starts each daemon through its command line,
 * scrapes its metrics and stops it. A failure is reported but is not fatal, because it only makes
 * later starts slower.
 */
final class AotDaemonTraining {
    private static final String LOOPBACK = "127.0.0.1:";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final Path directory;
    private final String group;
    private final int firstPort;
    private final PrintWriter err;

    /** The daemons use four consecutive ports, starting at {@code firstPort}. */
    AotDaemonTraining(Path directory, List<HostPort> group, int firstPort, PrintWriter err) {
        this.err = err;
        this.directory = directory;
        this.group = group.stream().map(HostPort::toString).collect(Collectors.joining(","));
        this.firstPort = firstPort;
    }

    /** Runs a server that joins the training cluster, and then a metadata group of one peer. */
    void run() {
        train(
                "server",
                "--name=more",
                "--metadata=" + group,
                "--peer=" + address(1),
                "--nbd=" + address(2));
        train("metadata", "--id=alone", "--peers=alone@" + address(3));
    }

    private String address(int number) {
        return LOOPBACK + (firstPort + number);
    }

    private void train(String role, String... options) {
        Path ready = directory.resolve(role + ".ready");
        Stream<String> common =
                Stream.of(
                        role,
                        "--dir=" + directory.resolve(role),
                        "--ready-file=" + ready,
                        "--metrics=" + address(0));
        String[] arguments = Stream.concat(common, Stream.of(options)).toArray(String[]::new);
        Preloading.begin(role);
        Thread daemon = Thread.ofPlatform().daemon().name(role).start(() -> execute(arguments));
        try {
            if (awaitReady(ready, daemon)) {
                scrape();
            } else {
                err.println("ashlar: training continues without the daemon '" + role + "'");
            }
            daemon.interrupt();
            if (!daemon.join(TIMEOUT)) {
                err.println("ashlar: the training daemon '" + role + "' did not stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void execute(String[] arguments) {
        int _ =
                Ashlar.execute(
                        Ashlar.commandLine(Ashlar::connect, Map.of(), err, err, arguments),
                        arguments);
    }

    private static boolean awaitReady(Path ready, Thread daemon) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!Files.exists(ready)) {
            if (daemon.join(POLL_INTERVAL) || System.nanoTime() - deadline > 0) {
                return false;
            }
        }
        return true;
    }

    private void scrape() {
        URI metrics = URI.create("http://" + address(0) + "/metrics");
        try {
            URLConnection connection = metrics.toURL().openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout(Math.toIntExact(TIMEOUT.toMillis()));
            try (InputStream page = connection.getInputStream()) {
                byte[] _ = page.readAllBytes();
            }
        } catch (IOException e) {
            err.println("ashlar: training continues without a metrics scrape: " + Reason.of(e));
        }
    }
}
