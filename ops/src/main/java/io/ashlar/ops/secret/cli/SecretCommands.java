package io.ashlar.ops.secret.cli;

import io.ashlar.common.config.KeyState;
import io.ashlar.common.error.StorageException;
import io.ashlar.ops.cli.session.LongRunning;
import io.ashlar.ops.cli.session.Session;
import io.ashlar.ops.report.DoneReport;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.secret.KeyReplacement;
import io.ashlar.ops.secret.KnownSecrets;
import io.ashlar.ops.secret.SecretInventory;
import io.ashlar.ops.secret.StoredSecrets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar secret}: lists and replaces the cluster's secrets. */
@Command(
        name = "secret",
        addMethodSubcommands = false,
        description = "Lists the cluster's secrets with their ages, and replaces them.")
public record SecretCommands(Session session) {

    @Command(
            name = "list",
            description = "Lists all secrets, with their ages and how to replace them.")
    void list() {
        session.print(new SecretInventory(session).report());
    }

    @LongRunning(until = "the keys are replaced", local = true)
    @Command(
            name = "replace",
            description =
                    "Replaces keys while clients keep working. If it is interrupted, repeat it.")
    void replace(
            @Parameters(
                            index = "0",
                            arity = "0..1",
                            paramLabel = "KIND",
                            description = "authority, sealing-key, master-key or certificate.")
                    Optional<String> kind,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "MACHINE",
                            description = "The machine whose certificate gets a new key.")
                    Optional<String> machine,
            @Option(
                            names = "--known-by",
                            paramLabel = "MACHINE",
                            description = "Replaces what this removed machine knew.")
                    Optional<String> knownBy) {
        String what = kind.orElse("");
        StorageException.require(
                knownBy.isPresent()
                        ? kind.isEmpty()
                        : machine.isPresent()
                                ? what.equals("certificate")
                                : what.matches("authority|sealing-key|master-key"),
                "name one of: authority, sealing-key, master-key, certificate MACHINE, --known-by MACHINE");
        if (what.equals("master-key")) {
            Warning warning =
                    KnownSecrets.replaceMasterKey(session)
                            .orElseThrow(() ->
                                    StorageException.invalid(
                                            "the cluster has no master key of its own: see 'ashlar volume rekey --help'"));
            session.print(new DoneReport("replaced", what, List.of(warning)));
            return;
        }
        KeyReplacement replacement =
                new KeyReplacement(session, KeyReplacement.Pace.DEFAULT, session::remark);
        List<Warning> warnings = new ArrayList<>();
        switch (what) {
            case "authority" -> {
                warnings.addAll(
                        replacement.replaceShared(
                                List.of(KeyState.CLUSTER_CA, KeyState.CLIENT_CA)));
                warnings.add(KnownSecrets.PINNED_CLIENTS);
            }
            case "sealing-key" -> {
                warnings.addAll(replacement.replaceShared(List.of(KeyState.SEALING)));
                warnings.add(StoredSecrets.resealUnlessCopied(session));
            }
            case "certificate" -> {
                warnings.addAll(replacement.replaceMachineKey(machine.orElseThrow()));
                warnings.add(
                        new Warning(
                                "open-connections",
                                machine.orElseThrow(),
                                "connections with the old key stay open until 'ashlar cluster restart', and a qemu there that does not use the relay needs a restart to open new ones. If the key was stolen, remove the machine instead"));
            }
            default ->
                    warnings.addAll(
                            KnownSecrets.replace(session, replacement, knownBy.orElseThrow()));
        }
        String name =
                knownBy.map(former -> "the keys known by " + former)
                        .orElse(what + machine.map(" "::concat).orElse(""));
        session.print(new DoneReport("replaced", name, warnings));
    }

    @Command(
            name = "reseal",
            description =
                    "Encrypts the secrets in the mapping tables with the first key in sealing.key.")
    void reseal() {
        StoredSecrets.reseal(session);
        session.print(new DoneReport("resealed", "all secrets"));
    }
}
