package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.ClusterAddresses;
import io.ashlar.common.config.Period;
import io.ashlar.common.config.PinnedAuthority;
import io.ashlar.common.config.ShellWord;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.TokenRow;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cluster.Tokens;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.TokensReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar token}: the credentials of the management API. */
@Command(
        name = "token",
        addMethodSubcommands = false,
        description = "Creates, lists, renews and revokes tokens for the management API.")
record TokenCommands(Session session) {

    private static final int MAX_URLS = 3;

    @Command(
            name = "create",
            description = "Creates a token and prints its secret, which cannot be shown again.")
    void create(
            @Parameters(
                            paramLabel = "NAME",
                            description = "The name that 'ashlar events' shows for its changes.")
                    String name,
            @Option(
                            names = "--role",
                            required = true,
                            paramLabel = "ROLE",
                            description =
                                    "viewer only reads; volumes also changes volumes; operator also drains and maintains servers; admin may do everything; replication only pulls what is offered to its remote.")
                    Role role,
            @Option(
                            names = "--remote",
                            paramLabel = "NAME",
                            description =
                                    "For the role replication: this cluster's name for the one that gets the token.")
                    Optional<String> remote,
            @Option(
                            names = "--prefix",
                            defaultValue = "",
                            paramLabel = "TEXT",
                            description =
                                    "Restricts the token to volumes whose names start with this text.")
                    String prefix,
            @Option(
                            names = "--quota-bytes",
                            defaultValue = "0",
                            paramLabel = "SIZE",
                            description =
                                    "Limits the total size of the volumes under the prefix (default: no limit).")
                    ByteSize bytes,
            @Option(
                            names = "--quota-volumes",
                            defaultValue = "0",
                            paramLabel = "N",
                            description =
                                    "Limits the number of volumes under the prefix (default: no limit).")
                    long volumes,
            @Option(
                            names = "--quota-stored",
                            defaultValue = "0",
                            paramLabel = "SIZE",
                            description =
                                    "Limits what those volumes can store, including mirrors and snapshots (default: no limit).")
                    ByteSize stored,
            @Option(
                            names = "--quota-snapshots",
                            defaultValue = "0",
                            paramLabel = "N",
                            description =
                                    "Limits the number of their snapshots (default: no limit).")
                    long snapshots,
            @Option(
                            names = "--quota-snapshot-bytes",
                            paramLabel = "SIZE",
                            description =
                                    "Limits the data in their snapshots, counted for one mirror; 0 means no limit (default: twice --quota-bytes, unless --quota-stored is given).")
                    Optional<ByteSize> snapshotBytes,
            @Option(
                            names = "--expires",
                            paramLabel = "PERIOD",
                            description =
                                    "The time until the token expires, at most 3650d (default: 90d after its last use; for the role admin, 90d after its creation).")
                    Optional<Period> lifetime,
            @Option(names = "--json", description = "The same as '-o json'.") boolean json) {
        format(json);
        Quota quota = new Quota(bytes.bytes(), volumes);
        StorageQuota storage =
                new StorageQuota(
                        stored.bytes(), snapshots, snapshotBytes.map(ByteSize::bytes).orElse(0L));
        Tokens.Request request =
                new Tokens.Request(
                        name,
                        role,
                        remote.map(RemoteRow::tokenPrefix).orElse("") + prefix,
                        quota,
                        lifetime.map(given -> Duration.ofSeconds(given.seconds()))
                                .orElse(TokenRow.DEFAULT_LIFETIME));
        Optional<String> usage = session.tlsDirectory().flatMap(tls -> usage(tls, role));
        Tokens.Created created =
                snapshotBytes.isPresent()
                        ? new Tokens(session).create(request, storage)
                        : new Tokens(session).createWithDefault(request, storage);
        if (lifetime.isEmpty() && !role.includes(Role.OPERATOR) && !created.token().renews()) {
            startRenewal(name);
        }
        session.print(TokensReport.Created.of(created.token(), created.secret()));
        usage.ifPresent(command -> session.remark("Use it with: " + command));
    }

    /** A failure is only a warning, because the token exists and its secret must be printed. */
    private void startRenewal(String name) {
        try {
            var _ = new Tokens(session).renew(name, true);
        } catch (StorageException e) {
            session.warnings()
                    .accept(
                            "the token does not renew itself yet (%s): run 'ashlar token renew %s' later"
                                    .formatted(e.getMessage(), name));
        }
    }

    /**
     * Returns the command that takes a token of this role, if the cluster knows its API's
     * addresses.
     */
    private static Optional<String> usage(Path tls, Role role) {
        String urls =
                ClusterAddresses.in(tls).api().stream()
                        .limit(MAX_URLS)
                        .map(address -> "https://" + address)
                        .collect(Collectors.joining(","));
        String command =
                role == Role.REPLICATION ? "remote add NAME --save-token FILE --url" : "login";
        return urls.isEmpty()
                ? Optional.empty()
                : PinnedAuthority.in(tls)
                        .map(fingerprint ->
                                "ashlar %s %s --fingerprint %s"
                                        .formatted(command, ShellWord.of(urls), fingerprint));
    }

    @Command(name = "list", description = "Lists the tokens, with their quotas and usage.")
    void list(@Option(names = "--json", description = "The same as '-o json'.") boolean json) {
        format(json);
        session.print(TokensReport.of(new Tokens(session).list()));
    }

    @Command(
            name = "renew",
            description =
                    "Makes a token valid for its lifetime again, even an expired one. From now on, its use renews it.")
    void renew(@Parameters(paramLabel = "NAME") String name) {
        var _ = new Tokens(session).renew(name, true);
        session.print(new DoneReport("renewed", name));
    }

    @Command(
            name = "revoke",
            description = "Revokes a token, and stops its running operations. Its volumes stay.")
    void revoke(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--json", description = "The same as '-o json'.") boolean json) {
        format(json);

        new Tokens(session).revoke(name);
        session.print(new DoneReport("revoked", name));
    }

    private void format(boolean json) {
        session.format(json ? OutputFormat.JSON : session.format());
    }
}
