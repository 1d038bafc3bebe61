package io.ashlar.ops.machine.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.Machine;
import io.ashlar.common.config.MachineList;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.UnusableDirectory;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command.RevokeJoinToken;
import io.ashlar.metadata.api.Command.SetHostVolumes;
import io.ashlar.ops.authority.AgentClient;
import io.ashlar.ops.authority.Applicant;
import io.ashlar.ops.authority.Enrolment;
import io.ashlar.ops.authority.JoinToken;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.machine.JoinTokensReport;
import io.ashlar.ops.machine.MachinesReport;
import io.ashlar.ops.machine.setup.MemberRemoval;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.secret.KeyReplacement;
import io.ashlar.ops.secret.KnownSecrets;
import io.ashlar.ops.volume.HostRights;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar machine}: the machines and join tokens of the built-in authority. */
@Command(
        name = "machine",
        addMethodSubcommands = false,
        description = "Creates join tokens, and lists and removes the cluster's machines.")
public record MachineCommands(Session session) {

    private static final String VOLUMES =
            "The volumes that the host may read and write; '*' matches any text.";

    @Command(name = "token", description = "Creates a token with which one machine can join.")
    void token(
            @Option(
                            names = "--host",
                            description =
                                    "The machine only uses volumes. Without this option, it becomes a member with all rights.")
                    boolean host,
            @Option(names = "--volumes", split = ",", paramLabel = "PATTERN", description = VOLUMES)
                    @Nullable List<String> volumes,
            @Option(
                            names = "--expires",
                            defaultValue = "1h",
                            paramLabel = "DURATION",
                            description =
                                    "The time until the token expires, at most 30d (default: ${DEFAULT-VALUE}).")
                    Duration validity) {
        if (host == (volumes == null)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "--host and --volumes need each other, as in --host --volumes 'db*'");
        }
        Machine.Role role = host ? Machine.Role.HOST : Machine.Role.MEMBER;
        JoinToken token =
                Machines.createToken(
                        session, role, volumes == null ? List.of() : volumes, validity);
        session.print(
                new JoinTokensReport.Created(
                        token.id(),
                        role.toString(),
                        Instant.now().plus(validity).truncatedTo(ChronoUnit.SECONDS).toString(),
                        token.text()));
    }

    @Command(name = "tokens", description = "Lists the join tokens.")
    void tokens() {
        session.print(JoinTokensReport.of(Machines.read(session)));
    }

    @Command(name = "revoke-token", description = "Revokes a join token that was not used yet.")
    void revokeToken(
            @Parameters(paramLabel = "ID", description = "The id in 'machine tokens'.") String id) {
        var _ = session.submit(new RevokeJoinToken(id), Answer.Done.class);
        session.print(new DoneReport("revoked", id));
    }

    @Command(name = "list", description = "Lists the members and hosts.")
    void list() {
        session.print(
                Machines.read(session).list().map(MachinesReport::of).orElse(MachinesReport.NONE));
    }

    @Command(
            name = "set",
            description =
                    "Changes which volumes a host may use, and disconnects it from the others.")
    void set(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--volumes",
                            required = true,
                            split = ",",
                            paramLabel = "PATTERN",
                            description = VOLUMES)
                    List<String> volumes) {
        var _ = session.submit(new SetHostVolumes(name, volumes), Answer.Done.class);
        MachineList list = Machines.list(session);
        List<Warning> warnings = announce(list);
        list.named(name).ifPresent(host -> HostRights.endForbiddenPublications(session, host));
        session.print(new DoneReport("changed", name, warnings));
    }

    @Command(
            name = "remove",
            description =
                    "Revokes a machine's certificates, ends its connections, and removes its server and metadata peer.")
    void remove(
            @Parameters(paramLabel = "NAME") String name,
            @Option(
                            names = "--force",
                            description =
                                    "Removes a member even if its server is in use, or has the last copy of a volume.")
                    boolean force,
            @Option(
                            names = "--replace-secrets",
                            description =
                                    "Then replaces what the machine knew, as 'secret replace --known-by' does.")
                    boolean replace) {
        Optional<KeyReplacement> replacement =
                replace
                        ? Optional.of(
                                new KeyReplacement(
                                        session, KeyReplacement.Pace.DEFAULT, session::remark))
                        : Optional.empty();
        MachineList list = Machines.list(session);
        Optional<MemberRemoval> member =
                list.named(name)
                        .filter(Machine::isMember)
                        .map(_ -> new MemberRemoval(session, new ServerId(name), force));
        member.ifPresent(MemberRemoval::beforeRevocation);

        Machines.remove(session, name);
        MachineList rest = list.replacing(name, List.of());
        List<Warning> warnings = new ArrayList<>(announce(rest));
        member.flatMap(MemberRemoval::afterRevocation).ifPresent(warnings::add);
        if (member.isPresent()) {
            warnings.addAll(
                    replacement
                            .map(keys -> replaceSecrets(keys, name))
                            .orElseGet(() -> List.of(KnownSecrets.hint(name))));
        }
        session.print(new DoneReport("removed", name, warnings));
    }

    private List<Warning> replaceSecrets(KeyReplacement replacement, String name) {
        try {
            return KnownSecrets.replace(session, replacement, name);
        } catch (StorageException e) {
            throw new StorageException(
                    e.code(),
                    "%1$s was removed, but 'ashlar secret replace --known-by %1$s' has failed: %2$s"
                            .formatted(name, e.getMessage()),
                    e);
        }
    }

    /** Makes the members apply a change now, and warns of each that has not confirmed it. */
    private List<Warning> announce(MachineList list) {
        return session
                .tlsDirectory()
                .filter(directory -> MachineList.in(directory).isPresent())
                .map(directory -> new AgentClient(directory).refresh(list.members()))
                .orElse(Map.of())
                .entrySet()
                .stream()
                .map(failure ->
                        new Warning(
                                "agent",
                                failure.getKey(),
                                "member %s has not confirmed the change, and applies it only when its agent works: %s"
                                        .formatted(failure.getKey(), failure.getValue())))
                .toList();
    }

    @Command(
            name = "adopt",
            description = {
                "Creates a TLS directory of the built-in authority for a machine of an existing cluster.",
                "Without a token, it creates the authority, which also trusts the CAs of --tls. It changes no configuration."
            })
    void adopt(
            @Parameters(paramLabel = "DIR", description = "The new TLS directory.") Path directory,
            @Option(
                            names = "--name",
                            required = true,
                            paramLabel = "NAME",
                            description = "The machine's name. Use that of its server.")
                    String name,
            @Option(
                            names = "--address",
                            paramLabel = "HOST:PORT",
                            description =
                                    "For a member: where others reach its agent, usually on port "
                                            + AgentClient.PORT
                                            + ".")
                    Optional<HostPort> address,
            @Option(
                            names = "--tls-name",
                            split = ",",
                            paramLabel = "NAME",
                            description =
                                    "Further DNS names or IP addresses for a member's certificate.")
                    @Nullable List<String> names,
            @Option(
                            names = "--certificate-lifetime",
                            paramLabel = "DURATION",
                            description =
                                    "For a new authority: how long certificates last, from 2min to 365d (default: 90d).")
                    Optional<Duration> lifetime,
            @Option(
                            names = "--token-file",
                            paramLabel = "FILE",
                            description = "A file with a join token, or - for standard input.")
                    Optional<Path> tokenFile) {
        UnusableDirectory.rootWarning(directory).ifPresent(session.err()::println);
        Applicant applicant =
                new Applicant(name, address, Optional.empty(), names == null ? List.of() : names);
        if (tokenFile.isEmpty()) {
            Optional<TlsFiles> outside =
                    session.tlsDirectory()
                            .filter(old -> !old.equals(directory))
                            .map(TlsFiles::in)
                            .filter(files -> files.machines().isEmpty());
            Enrolment.createAuthority(
                    directory, applicant, lifetime.orElse(MachineList.DEFAULT_LIFETIME));
            outside.ifPresent(
                    old -> new TlsDirectory(directory).inherit(new TlsDirectory(old.directory())));
        } else if (lifetime.isPresent()) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "--certificate-lifetime is only for a new authority, so it cannot go with a token");
        } else {
            var _ =
                    Enrolment.join(
                            directory,
                            JoinToken.read(tokenFile.get()),
                            applicant,
                            Optional.empty());
        }
        session.print(new DoneReport("created", directory.toString()));
    }
}
