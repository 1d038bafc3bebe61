package io.ashlar.ops.health.cli;

import static io.ashlar.common.error.StorageException.require;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.SystemAuthorities;
import io.ashlar.common.config.TextFile;
import io.ashlar.ops.health.notify.ReceiverSettings;
import io.ashlar.ops.health.notify.ReceiverSettings.Kind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that describe a receiver of notifications. */
final class ReceiverOptions {

    private static final Duration MIN_PERIOD = Duration.ofSeconds(5);
    private static final Duration MAX_PERIOD = Duration.ofDays(1);

    /** How the connection to a mail server is encrypted. */
    enum SmtpTls {
        STARTTLS("smtp+starttls"),
        TLS("smtps"),
        OFF("smtp");

        private final String scheme;

        SmtpTls(String scheme) {
            this.scheme = scheme;
        }
    }

    @Option(
            names = "--mail",
            paramLabel = "ADDRESS,...",
            description = "Sends mail to these addresses. It needs --smtp.")
    private Optional<String> mail = Optional.empty();

    @Option(names = "--webhook", paramLabel = "URL", description = "Posts each message as JSON.")
    private Optional<String> webhook = Optional.empty();

    @Option(
            names = "--slack",
            paramLabel = "URL",
            description = "Posts to an incoming webhook of Slack or Mattermost.")
    private Optional<String> slack = Optional.empty();

    @Option(
            names = "--ntfy",
            paramLabel = "URL",
            description = "Publishes to this topic of an ntfy server.")
    private Optional<String> ntfy = Optional.empty();

    @Option(
            names = "--watchdog",
            paramLabel = "URL",
            description =
                    "Requests this address periodically, so that a service outside the cluster notices when the cluster stops.")
    private Optional<String> watchdog = Optional.empty();

    @Option(
            names = "--every",
            paramLabel = "DURATION",
            description = "The time between the requests to a watchdog (default: 1m).")
    private Optional<Duration> every = Optional.empty();

    @Option(names = "--smtp", paramLabel = "HOST:PORT", description = "The mail server.")
    private Optional<HostPort> smtp = Optional.empty();

    @Option(
            names = "--smtp-tls",
            paramLabel = "starttls|tls|off",
            description =
                    "How the connection to the mail server is encrypted (default: tls for port 465, otherwise starttls).")
    private Optional<SmtpTls> smtpTls = Optional.empty();

    @Option(
            names = "--from",
            paramLabel = "ADDRESS",
            description = "The sender of the mail (default: the first address of --mail).")
    private Optional<String> from = Optional.empty();

    @Option(
            names = "--user",
            paramLabel = "NAME",
            description = "The user for the mail server. It needs --secret-file.")
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description = "A file with the password of --user, or with the bearer token for a URL.")
    private Optional<Path> secretFile = Optional.empty();

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description =
                    "The CA certificates that the receiver's certificate is checked with (default: those of the Java runtime).")
    private Optional<Path> caFile = Optional.empty();

    ReceiverSettings settings() {
        Map<Kind, String> given = new EnumMap<>(Kind.class);
        Map.of(
                        Kind.MAIL,
                        mail,
                        Kind.WEBHOOK,
                        webhook,
                        Kind.SLACK,
                        slack,
                        Kind.NTFY,
                        ntfy,
                        Kind.WATCHDOG,
                        watchdog)
                .forEach((kind, address) ->
                        address.ifPresent(text -> given.put(kind, text.strip())));
        require(
                given.size() == 1,
                "give exactly one of --mail, --webhook, --slack, --ntfy and --watchdog");
        Kind kind = given.keySet().iterator().next();
        require(kind == Kind.WATCHDOG || every.isEmpty(), "--every needs --watchdog");
        if (kind == Kind.MAIL) {
            return forMail(mail.orElseThrow());
        }
        require(
                Stream.of(smtp, smtpTls, from, user).allMatch(Optional::isEmpty),
                "--smtp, --smtp-tls, --from and --user need --mail");
        Duration period = every.orElse(Duration.ofMinutes(1));
        require(
                period.compareTo(MIN_PERIOD) >= 0 && period.compareTo(MAX_PERIOD) <= 0,
                "--every must be between 5s and 1d");
        return new ReceiverSettings(
                kind,
                given.values().iterator().next(),
                List.of(),
                "",
                "",
                secret(),
                caFile.map(ReceiverOptions::authorities).orElse(""),
                period.toSeconds());
    }

    private ReceiverSettings forMail(String addresses) {
        require(smtp.isPresent(), "--mail needs --smtp HOST:PORT");
        require(
                user.isPresent() == secretFile.isPresent(),
                "give both --user and --secret-file, or neither");
        HostPort server = smtp.orElseThrow();
        SmtpTls tls = smtpTls.orElse(server.port() == 465 ? SmtpTls.TLS : SmtpTls.STARTTLS);
        require(
                tls != SmtpTls.OFF || user.isEmpty(),
                "a password is never sent with --smtp-tls off");
        List<String> to = Stream.of(addresses.split(",", -1)).map(String::strip).toList();
        return new ReceiverSettings(
                Kind.MAIL,
                tls.scheme + "://" + server,
                to,
                from.orElse(to.getFirst()),
                user.orElse(""),
                secret(),
                caFile.map(ReceiverOptions::authorities).orElse(""),
                0);
    }

    private String secret() {
        if (secretFile.isEmpty()) {
            return "";
        }
        List<String> lines =
                TextFile.read(secretFile.get()).lines().stream()
                        .filter(line -> !line.isEmpty())
                        .toList();
        require(
                lines.size() == 1,
                secretFile.get() + " must have exactly one line, with the secret");
        return lines.getFirst();
    }

    private static String authorities(Path file) {
        List<String> certificates = SystemAuthorities.blocks(file);
        require(!certificates.isEmpty(), file + " has no certificate in PEM format");
        return String.join("\n", certificates) + "\n";
    }
}
