package io.ashlar.ops.cli;

import static io.ashlar.common.error.StorageException.invalid;

import io.ashlar.common.config.PinnedAuthority;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.apiclient.ApiConnection;
import io.ashlar.ops.apiclient.TokenFile;
import io.ashlar.ops.apiclient.relay.RelayClient;
import io.ashlar.ops.cli.config.Login;
import io.ashlar.ops.cli.config.LoginFile;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.report.LoginReport;
import java.io.Console;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLHandshakeException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar login}: checks a token with the API, and saves it. */
@Command(
        name = "login",
        description =
                "Saves an API token, so that commands work from outside the cluster. Without a URL, shows the current login.")
final class LoginCommand implements Runnable {
    private static final String TOKEN_VARIABLE = "ASHLAR_TOKEN";

    private record Token(String name, String role, String prefix, String expires) {}

    private final Session session;
    private final Map<String, String> environment;

    @Parameters(
            paramLabel = "URL",
            split = ",",
            description =
                    "The address of an API instance. With several, the first that answers is used.")
    private List<String> urls = new ArrayList<>();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "The file with the token, or - for standard input (default: from "
                            + TOKEN_VARIABLE
                            + ", or a prompt).")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "The certificate authority of the API (default: those of the system).")
    private Optional<Path> authority = Optional.empty();

    @Option(
            names = "--fingerprint",
            paramLabel = "SHA256",
            description = "The fingerprint of the cluster's built-in authority, instead of --ca.")
    private Optional<String> fingerprint = Optional.empty();

    LoginCommand(Session session, Map<String, String> environment) {
        this.session = session;
        this.environment = environment;
    }

    @Override
    public void run() {
        if (session.namesGroup()) {
            throw invalid(
                    "a metadata group is configured here, so commands do not use a login: unset ASHLAR_METADATA and ASHLAR_TLS, and set ASHLAR_CONFIG=/dev/null");
        }
        LoginFile file =
                LoginFile.of(environment)
                        .orElseThrow(() -> invalid("set HOME or " + LoginFile.VARIABLE));
        if (!urls.isEmpty()) {
            session.print(logIn(file));
        } else if (tokenFile.isPresent() || authority.isPresent() || fingerprint.isPresent()) {
            throw invalid("add the URL of the API");
        } else if (file.exists()) {
            session.print(check(file.read()));
        } else {
            throw new StorageException(
                    ErrorCode.NOT_FOUND, "not logged in: run 'ashlar login URL'");
        }
    }

    private LoginReport logIn(LoginFile file) {
        if (authority.isPresent() && fingerprint.isPresent()) {
            throw invalid("--ca cannot be combined with --fingerprint");
        }
        List<String> checked = urls.stream().map(url -> ApiConnection.url("the API", url)).toList();
        String trusted =
                fingerprint
                        .map(PinnedAuthority::parse)
                        .or(() -> authority.map(path -> path.toAbsolutePath().toString()))
                        .orElse("");
        if (authority
                .filter(path -> Files.exists(path) && !Files.isRegularFile(path))
                .isPresent()) {
            throw invalid("--ca needs a regular file, because each later command reads it");
        }
        String secret = secret();
        try {
            LoginReport report = check(new Login(checked, secret, "", trusted));
            file.write(new Login(checked, secret, report.prefix(), trusted));
            return report;
        } catch (StorageException e) {
            if (trusted.isEmpty() && e.getCause() instanceof SSLHandshakeException) {
                throw new StorageException(
                        e.code(), e.getMessage() + "; add --fingerprint or --ca", e);
            }
            throw e;
        }
    }

    private static LoginReport check(Login login) {
        try (RelayClient api = login.connect()) {
            Token token = api.get(RelayClient.path("token"), Token.class);
            return new LoginReport(
                    login.urls(),
                    ClusterAccess.over(api, Optional::empty).clusterId().toString(),
                    token.name,
                    token.role,
                    token.prefix,
                    token.expires);
        }
    }

    private String secret() {
        if (tokenFile.isPresent()) {
            return TokenFile.read(tokenFile.get());
        }
        String given = environment.getOrDefault(TOKEN_VARIABLE, "");
        if (!given.isEmpty()) {
            return TokenFile.parse(TOKEN_VARIABLE, given);
        }
        return Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .map(console -> console.readPassword("Token: "))
                .map(typed -> TokenFile.parse("the input", new String(typed)))
                .orElseThrow(() ->
                        invalid(
                                "no token was given: add --token-file FILE, or --token-file - for standard input, or set "
                                        + TOKEN_VARIABLE));
    }
}
