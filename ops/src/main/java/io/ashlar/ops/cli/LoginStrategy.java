package io.ashlar.ops.cli;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.apiclient.relay.RelayClient;
import io.ashlar.ops.cli.config.Login;
import io.ashlar.ops.cli.config.LoginFile;
import io.ashlar.ops.cli.session.Session;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;

/**
 * Decides, before a command starts, whether it goes through the API. A metadata group that is named
 * in any way takes precedence over a saved login. If two clusters could be meant, it refuses.
 */
record LoginStrategy(
        Session session,
        Optional<LoginFile> file,
        Supplier<Optional<String>> devCluster,
        IExecutionStrategy next)
        implements IExecutionStrategy {
    @Override
    public int execute(ParseResult all) {
        Optional<RelayClient> api;
        try {
            api =
                    file.filter(saved -> saved.chosen() || saved.exists())
                            .flatMap(saved -> login(saved, all))
                            .map(Login::connect);
        } catch (StorageException e) {
            throw new ExecutionException(all.commandSpec().commandLine(), e.getMessage(), e);
        }
        session.api(api);
        try (session) {
            int code = next.execute(all);
            session.warnings().succeeded();
            return code;
        }
    }

    private Optional<Login> login(LoginFile saved, ParseResult all) {
        List<ParseResult> levels =
                all.asCommandLineList().stream().map(CommandLine::getParseResult).toList();
        ParseResult command = levels.getLast();
        LoginUse use = LoginUse.of(command);
        if (use == LoginUse.IGNORED
                || levels.stream().anyMatch(LoginStrategy::bypassesLogin)
                || (session.namesGroup() && !saved.chosen())) {
            return Optional.empty();
        }
        requireOneCluster(saved);
        Login login = saved.read();
        if (use == LoginUse.REFUSED) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "'ashlar %s' does not work through the API at %s: run it on a machine of the cluster"
                            .formatted(LoginUse.describe(command), login));
        }
        if (use == LoginUse.RELAYED_WITHOUT_PREFIX && !login.prefix().isEmpty()) {
            throw new StorageException(
                    ErrorCode.DENIED,
                    "this command concerns the whole cluster, so it needs a token without a prefix");
        }
        return Optional.of(login);
    }

    private static boolean bypassesLogin(ParseResult level) {
        return level.isUsageHelpRequested()
                || level.isVersionHelpRequested()
                || level.hasMatchedOption("--metadata")
                || level.hasMatchedOption("--tls");
    }

    private void requireOneCluster(LoginFile saved) {
        if (session.namesGroup()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "%s is set, but a metadata group is configured too: unset one of them"
                            .formatted(LoginFile.VARIABLE));
        }
        Optional<String> dev = saved.chosen() ? Optional.empty() : devCluster.get();
        if (dev.isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "you are logged in, and a dev cluster is running: set %s=%s for the login, or %s=%s for the dev cluster"
                            .formatted(
                                    LoginFile.VARIABLE,
                                    saved.path(),
                                    Session.GROUP_VARIABLE,
                                    dev.get()));
        }
    }
}
