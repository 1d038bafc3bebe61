package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.daemon.CertificateReporter;
import io.ashlar.ops.daemon.Lifecycle;
import io.ashlar.ops.daemon.Scraped;
import io.ashlar.ops.runner.Runner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar runner}: the daemon that runs scheduled backups. */
@Command(
        name = "runner",
        description = {
            "Runs scheduled backups, at most two at a time, and pulls replicas from remotes.",
            "Each runner must reach the stores of all schedules."
        })
final class RunnerCommand implements HostableCommand {
    static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    private final Session session;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "The runner's name in 'backup schedules' and in events (default: "
                            + "the host name).")
    private Optional<String> name = Optional.empty();

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description = "The address on which to serve Prometheus metrics (default: none).")
    private Optional<HostPort> metrics = Optional.empty();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the metadata group has registered the runner.")
    private Optional<Path> readyFile = Optional.empty();

    RunnerCommand(Session session) {
        this.session = session;
    }

    @Override
    public void run(Lifecycle lifecycle) {
        Optional<TlsFiles> tls = session.tls();
        lifecycle.reloads(tls.stream().toList());
        Scraped endpoint =
                new Scraped(metrics, metric -> !metric.startsWith("ashlar_api_"), lifecycle);
        String chosen = name.orElseGet(RunnerCommand::hostName);
        Optional<Runner> registered =
                endpoint.start(
                        "the metadata group has not registered the runner",
                        () -> register(chosen, tls));
        if (registered.isEmpty()) {
            endpoint.close();
            return;
        }
        Runner runner = registered.get();
        CertificateReporter.during(
                new DaemonName(DaemonName.Kind.RUNNER, chosen),
                session.namedGroup(),
                tls,
                Optional.empty(),
                () -> endpoint.serve("runner " + chosen, readyFile, runner, runner::exportMetrics));
    }

    /** Starts a runner and waits until it is registered; empty if the thread is interrupted. */
    private Optional<Runner> register(String chosen, Optional<TlsFiles> tls) {
        Runner runner = Runner.start(chosen, session.namedGroup(), tls);
        try {
            runner.awaitRegistered();
            return Optional.of(runner);
        } catch (InterruptedException e) {
            runner.close();
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static String hostName() {
        try {
            return Files.readString(HOST_NAME).strip();
        } catch (IOException e) {
            throw new StorageException(
                    ErrorCode.IO,
                    "cannot read the host name (%s): add --name NAME".formatted(Reason.of(e)),
                    e);
        }
    }
}
