package io.ashlar.ops.secret;

import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.model.SecretTime;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.volume.ClusterEncryption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Replaces what a removed machine knew, and says what is left for the operator. */
public final class KnownSecrets {
    /** The clients that do not learn of a new authority. */
    public static final Warning PINNED_CLIENTS =
            new Warning(
                    "pinned-authority",
                    KeyState.CLUSTER_CA,
                    "clients with a copy or fingerprint of the old CA keep their open connections, but cannot open new ones: repeat 'ashlar login', run 'ashlar remote set NAME --fingerprint' in other clusters, give other clients the new ca.pem, and restart or migrate each qemu that does not use the relay");

    private KnownSecrets() {}

    /** Returns the advice for a member that was removed. */
    public static Warning hint(String member) {
        return new Warning(
                "secrets-known",
                member,
                "the removed member %s still knows the authority's keys and the sealing key. Unless its disks were erased, run 'ashlar secret replace --known-by %1$s'"
                        .formatted(member));
    }

    /** A name of which the tables have no record counts as a member's. */
    public static List<Warning> replace(
            ClusterAccess cluster, KeyReplacement replacement, String name) {
        Answer.Machines machines = Machines.read(cluster);
        StoredSecrets stored = StoredSecrets.read(cluster);
        // After 'join --replace', the name is that of the successor.
        if (Machines.list(cluster).named(name).isPresent()
                && !stored.knownByRemoved().contains(name)) {
            throw new StorageException(
                    ErrorCode.IN_USE,
                    "machine '%s' is in the cluster, and would get the new secrets: run 'ashlar machine remove %1$s --replace-secrets'"
                            .formatted(name));
        }
        List<Machine> joined =
                machines.tokens().stream()
                        .flatMap(token -> token.usedBy().stream())
                        .filter(one -> one.name().equals(name))
                        .toList();
        if (!joined.isEmpty()
                && joined.stream().noneMatch(Machine::isMember)
                && stored.millis(SecretTime.ofRemoval(name)).isEmpty()) {
            return List.of(
                    new Warning(
                            "exposed",
                            name,
                            "host %s knew only its own keys, which its removal has revoked, and the data of its volumes"
                                    .formatted(name)));
        }
        // 1. Whoever joined with a stolen token would get the new keys.
        machines.tokens().stream()
                .filter(token -> token.usedBy().isEmpty() && !token.expired(machines.nowMillis()))
                .forEach(token ->
                        cluster.submit(new Command.RevokeJoinToken(token.id()), Answer.Done.class));
        // 2. Secrets that are set later need the new sealing key.
        List<Warning> warnings = new ArrayList<>(replacement.replaceShared(KeyState.SHARED));
        if (!warnings.isEmpty()) {
            warnings.add(
                    new Warning(
                            "exposed",
                            name,
                            "a machine that was down may still trust %s: block it in the network until all machines are back"
                                    .formatted(name)));
        }
        warnings.add(StoredSecrets.resealUnlessCopied(cluster));
        replaceMasterKey(cluster).ifPresent(warnings::add);
        warnings.add(PINNED_CLIENTS);
        warnings.addAll(remaining(cluster));
        warnings.add(
                new Warning(
                        "exposed",
                        name,
                        "no replacement protects the data on the disks of %s, or the data and backups that were already copied. Check 'ashlar machine list' and 'ashlar token list' for entries that it may have added"
                                .formatted(name)));
        return List.copyOf(warnings);
    }

    /**
     * Replaces the cluster's own master key, if it has one, and returns what the operator must
     * know.
     */
    public static Optional<Warning> replaceMasterKey(ClusterAccess cluster) {
        new ClusterEncryption(cluster).replaceKey(Instant.now());
        return ClusterEncryption.state(cluster)
                .current()
                .map(key ->
                        new Warning(
                                "master-key",
                                key.name(),
                                "the recovery kit of the master keys is outdated: write a new one with ashlar encryption kit FILE. Whoever had the old key can still decrypt the existing volumes"));
    }

    private static List<Warning> remaining(ClusterAccess cluster) {
        return new SecretInventory(cluster)
                        .others()
                        .collect(
                                Collectors.groupingBy(
                                        SecretsReport.Entry::replace,
                                        LinkedHashMap::new,
                                        Collectors.toList()))
                        .values()
                        .stream()
                        .map(same -> {
                            SecretsReport.Entry first = same.getFirst();
                            String names =
                                    Count.names(
                                            same.stream().map(SecretsReport.Entry::name).toList(),
                                            first.kind());
                            return new Warning(
                                    "not-replaced",
                                    first.kind(),
                                    "%s %s: not replaced. Use %s"
                                            .formatted(first.kind(), names, first.replace()));
                        })
                        .toList();
    }
}
