package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Reloadable;
import io.ashlar.common.config.ServerCertificate;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.DaemonName;
import io.ashlar.ops.api.ApiServer;
import io.ashlar.ops.api.http.HttpListener;
import io.ashlar.ops.api.job.ApiSettings;
import io.ashlar.ops.backup.store.BackupKey;
import io.ashlar.ops.backup.store.StoreLocation;
import io.ashlar.ops.cli.config.CheckedOptions;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.daemon.CertificateReporter;
import io.ashlar.ops.daemon.Lifecycle;
import io.ashlar.ops.daemon.Scraped;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar api}: the daemon that serves the management API and the web console. */
@Command(
        name = "api",
        description = {
            "Serves the management API, and the web console behind its tokens.",
            "An instance keeps no state, so any number of them can run."
        })
final class ApiCommand implements HostableCommand, CheckedOptions {

    private static final Pattern OWN_METRICS =
            Pattern.compile("^(?!ashlar_)|^ashlar_(api|certificate)_");

    private final Session session;

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            defaultValue = "127.0.0.1:10881",
            description =
                    "The address to listen on. Any but loopback needs a certificate (default: ${DEFAULT-VALUE}).")
    private Optional<HostPort> listen = Optional.empty();

    @Option(
            names = "--https-certificate",
            paramLabel = "FILE",
            description =
                    "The PEM file with the certificate chain for HTTPS. SIGHUP reloads it (default: plain HTTP).")
    private Optional<Path> certificate = Optional.empty();

    @Option(
            names = "--https-key",
            paramLabel = "FILE",
            description = "The PEM file with the certificate's private key.")
    private Optional<Path> key = Optional.empty();

    @Option(
            names = "--master-key",
            paramLabel = "FILE",
            description =
                    "The master key file, with which callers can create encrypted volumes (default: none).")
    private Optional<Path> masterKey = Optional.empty();

    @Option(
            names = "--backup-store",
            paramLabel = "NAME=STORE",
            description =
                    "A backup store that callers may use by this name: a directory, or s3://BUCKET/PREFIX. Repeatable.")
    private List<String> stores = new ArrayList<>();

    @Option(
            names = "--backup-key",
            paramLabel = "FILE",
            description =
                    "The file with the key that encrypts the backups in these stores (default: none).")
    private Optional<Path> backupKey = Optional.empty();

    @Option(
            names = "--metrics",
            paramLabel = "HOST:PORT",
            description = "The address on which to serve Prometheus metrics (default: none).")
    private Optional<HostPort> metrics = Optional.empty();

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description = "A file to write once the API accepts connections.")
    private Optional<Path> readyFile = Optional.empty();

    ApiCommand(Session session) {
        this.session = session;
    }

    @Override
    public List<Refusal> refusals() {
        if (certificate.isPresent() != key.isPresent()) {
            return List.of(
                    new Refusal(
                            Optional.of(key.isPresent() ? "https-key" : "https-certificate"),
                            "give both --https-certificate and --https-key, or neither"));
        }
        return HttpListener.refusal(listen.orElseThrow(), certificate.isPresent()).stream()
                .map(reason -> new Refusal(Optional.of("listen"), reason))
                .toList();
    }

    @Override
    public void run(Lifecycle lifecycle) {
        requireAccepted();
        Optional<ServerCertificate> https =
                certificate.map(file -> new ServerCertificate(file, key.orElseThrow()));
        Optional<TlsFiles> tls = session.tls();
        // Each use reads the key files again. Reading them now reports a mistake at the start.
        masterKey.ifPresent(MasterKeys::open);
        backupKey.ifPresent(BackupKey::read);
        ApiSettings settings = new ApiSettings(masterKey, namedStores(), backupKey);
        lifecycle.reloads(Stream.<Reloadable>concat(https.stream(), tls.stream()).toList());
        Scraped endpoint = new Scraped(metrics, OWN_METRICS.asPredicate(), lifecycle);
        ApiServer api =
                ApiServer.start(listen.orElseThrow(), https, settings, session.group(), tls);
        CertificateReporter.during(
                new DaemonName(DaemonName.Kind.API, instanceName(api)),
                session.group(),
                tls,
                https,
                () -> endpoint.serve("API on " + api.url(), readyFile, api, api::exportMetrics));
    }

    /**
     * Instances on different machines may have the same URL, such as that of a loopback address.
     */
    private static String instanceName(ApiServer api) {
        try {
            return Files.readString(RunnerCommand.HOST_NAME).strip()
                    + api.url().substring(api.url().lastIndexOf(':'));
        } catch (IOException e) {
            return api.url();
        }
    }

    private Map<String, String> namedStores() {
        Map<String, String> named = new HashMap<>();
        for (String store : stores) {
            String[] parts = store.split("=", 2);
            if (parts.length < 2 || !parts[0].matches("\\w[\\w.-]*")) {
                throw new StorageException(
                        ErrorCode.INVALID,
                        "--backup-store takes NAME=STORE, with a name of letters, digits, '.', '_' or '-'");
            }
            if (named.put(parts[0], StoreLocation.of(parts[1])) != null) {
                throw new StorageException(
                        ErrorCode.INVALID, "--backup-store has the name '" + parts[0] + "' twice");
            }
        }
        return named;
    }
}
