package io.ashlar.ops.cli;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.config.Period;
import io.ashlar.metadata.model.Quota;
import io.ashlar.metadata.model.Role;
import io.ashlar.metadata.model.StorageQuota;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.ops.action.Tokens;
import io.ashlar.ops.cli.session.OutputFormat;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.cli.session.Warnings;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.TokensReport;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar token}: the credentials of the management API. */
@Command(
        name = "token",
        addMethodSubcommands = false,
        description = "Creates, lists and revokes tokens for the management API.")
final class TokenCommands {

    private final Session session;
    private final Warnings warnings;

    TokenCommands(Session session, PrintWriter err) {
        this.session = session;
        this.warnings = new Warnings(session, err);
    }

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
                                    "viewer only reads; volumes also changes volumes; admin also changes servers and selectors; replication only pulls what is offered to its remote.")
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
                            defaultValue = "90d",
                            paramLabel = "PERIOD",
                            description =
                                    "The time until the token expires, at most 3650d (default: ${DEFAULT-VALUE}).")
                    Period lifetime,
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
                        Duration.ofSeconds(lifetime.seconds()));
        Tokens.Created created =
                session.withClient(metadata ->
                        snapshotBytes.isPresent()
                                ? new Tokens(metadata).create(request, storage)
                                : new Tokens(metadata)
                                        .createWithDefault(request, storage, warnings));
        warnings.succeeded();
        session.print(TokensReport.Created.of(created.token(), created.secret()));
    }

    @Command(name = "list", description = "Lists the tokens, with their quotas and usage.")
    void list(@Option(names = "--json", description = "The same as '-o json'.") boolean json) {
        format(json);
        session.print(TokensReport.of(session.withClient(metadata -> new Tokens(metadata).list())));
    }

    @Command(
            name = "revoke",
            description = "Revokes a token, and stops its running operations. Its volumes stay.")
    void revoke(
            @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--json", description = "The same as '-o json'.") boolean json) {
        format(json);
        session.print(
                session.withClient(metadata -> {
                    new Tokens(metadata).revoke(name);
                    return new DoneReport("revoked", name);
                }));
    }

    private void format(boolean json) {
        session.format(json ? OutputFormat.JSON : session.format());
    }
}
