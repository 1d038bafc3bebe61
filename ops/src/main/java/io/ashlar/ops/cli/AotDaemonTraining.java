package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.attach.BulkConnection;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.authority.Applicant;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.cli.session.Session;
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
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs each daemon briefly, so that the JVM records its classes in the ahead-of-time (AOT) cache.
 * This is the last step of {@code ashlar train}. It starts each daemon through its command line,
 * scrapes its metrics and stops it. A failure is reported but is not fatal, because it only makes
 * later starts slower.
 *
 * @param firstPort the first of the five consecutive ports that the daemons use
 */
record AotDaemonTraining(Path directory, int firstPort, PrintWriter err) {
    private static final String LOOPBACK = "127.0.0.1:";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** A command that the cache does not know spends a second more on loading and linking. */
    private static final List<String> COMMON_COMMANDS =
            List.of(
                    "snapshot create train@s",
                    "snapshot list train",
                    "backup create train@s --store=s",
                    "backup list train --store=s",
                    "backup restore train@s --store=s --to=restored",
                    "volume list",
                    "volume show train",
                    "volume delete restored",
                    "status",
                    "df",
                    "events");

    /**
     * Runs one peer and one server with TLS, which the training cluster lacks, and uses a volume.
     */
    void run() {
        Applicant machine =
                new Applicant(
                        "alone",
                        Optional.of(HostPort.parse(address(5))),
                        Optional.empty(),
                        List.of());
        Enrolment.createAuthority(tls(), machine, MachineList.DEFAULT_LIFETIME);
        train("metadata", address(0), this::runServer, "--id=alone", "--peers=alone@" + address(3));
    }

    private void runServer() {
        // A certificate's metric has the name of its file, so each daemon needs its own.
        Path copy = directory.resolve("server-tls");
        try (Stream<Path> files = Files.walk(tls())) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(tls().relativize(file)));
            }
        } catch (IOException e) {
            err.println("ashlar: training continues without the daemon 'server': " + Reason.of(e));
            return;
        }
        train(
                "server",
                address(4),
                this::useVolume,
                "--name=alone",
                "--tls=" + copy,
                "--peer=" + address(1),
                "--nbd=" + address(2),
                "--nbd-tls=mutual");
    }

    private void useVolume() {
        execute("volume", "create", "train", "--size=1MiB", "--mirrors=1", "--output=json");
        NbdConnector connector = NbdConnector.of(Optional.of(TlsFiles.in(tls())));
        try (BulkConnection client =
                BulkConnection.attach(connector, HostPort.parse(address(2)), "train")) {
            client.write(0, new byte[] {1});
            client.flush();
            Path store = Files.createDirectory(directory.resolve("store"));
            execute(
                    "store",
                    "add",
                    "s",
                    store.toString(),
                    "--save-kit=" + directory.resolve("kit"));
        } catch (StorageException | IOException e) {
            err.println("ashlar: training continues without a backup: " + Reason.of(e));
            return;
        }
        COMMON_COMMANDS.forEach(command -> execute(command.split(" ", -1)));
    }

    private String address(int number) {
        return LOOPBACK + (firstPort + number);
    }

    private void train(String role, String metrics, Runnable meanwhile, String... options) {
        Path ready = directory.resolve(role + ".ready");
        Stream<String> common =
                Stream.of(
                        role,
                        "--dir=" + directory.resolve(role),
                        "--ready-file=" + ready,
                        "--metrics=" + metrics);
        String[] arguments = Stream.concat(common, Stream.of(options)).toArray(String[]::new);
        Preloading.begin(role);
        Thread daemon = Thread.ofPlatform().daemon().name(role).start(() -> execute(arguments));
        try {
            if (awaitReady(ready, daemon)) {
                scrape(metrics);
                meanwhile.run();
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

    private void execute(String... arguments) {
        Map<String, String> environment =
                Map.of(Session.GROUP_VARIABLE, address(3), Ashlar.TLS_VARIABLE, tls().toString());
        int _ =
                Ashlar.execute(
                        Ashlar.commandLine(Ashlar::connect, environment, err, err, arguments),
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

    private void scrape(String address) {
        URI metrics = URI.create("http://" + address + "/metrics");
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

    private Path tls() {
        return directory.resolve("tls");
    }
}
