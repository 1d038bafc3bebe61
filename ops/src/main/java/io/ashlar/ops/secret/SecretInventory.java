package io.ashlar.ops.secret;

import io.ashlar.common.config.KeyState;
import io.ashlar.common.config.Machine;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.metadata.model.RecoverableVolume;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.SecretTime;
import io.ashlar.metadata.model.StoreRow;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.backup.store.NamedStores;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.volume.ClusterEncryption;
import io.ashlar.ops.volume.RecoverableVolumes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds every secret of a cluster, with its age and the way to replace it. */
public final class SecretInventory {
    private final ClusterAccess cluster;
    private final StoredSecrets stored;
    private final Answer.Machines machines;
    private final EncryptionRow encryption;

    /** Reads the tables. */
    public SecretInventory(ClusterAccess cluster) {
        this.cluster = cluster;
        this.stored = StoredSecrets.read(cluster);
        this.machines = Machines.read(cluster);
        this.encryption = ClusterEncryption.state(cluster);
    }

    public SecretsReport report() {
        return new SecretsReport(Stream.concat(own(), others()).toList(), problems());
    }

    /** Returns the secrets that {@code secret replace} replaces or revokes. */
    private Stream<SecretsReport.Entry> own() {
        List<SecretsReport.Entry> all = new ArrayList<>();
        machines.list()
                .ifPresent(list -> {
                    all.add(authority(KeyState.CLUSTER_CA, Machine.Role.MEMBER));
                    all.add(authority(KeyState.CLIENT_CA, Machine.Role.HOST));
                    list.machines()
                            .forEach(one ->
                                    all.add(
                                            entry(
                                                    "certificate",
                                                    one.name(),
                                                    stored.millis(KeyState.nameOf(one)),
                                                    "ashlar secret replace certificate "
                                                            + one.name())));
                    all.add(
                            entry(
                                    "sealing-key",
                                    "",
                                    stored.millis(KeyState.SEALING),
                                    "ashlar secret replace sealing-key"));
                });
        encryption
                .current()
                .flatMap(encryption::find)
                .ifPresent(key ->
                        all.add(
                                entry(
                                        "master-key",
                                        key.id().toString(),
                                        Optional.of(key.createdMillis())
                                                .filter(millis -> millis > 0),
                                        "ashlar secret replace master-key")));
        if (machines.list().isEmpty() && cluster.tls().isPresent()) {
            all.add(
                    entry(
                            "certificate",
                            "",
                            Optional.empty(),
                            "new files from your own CA, and a reload of the daemons"));
            if (!stored.sealed().isEmpty() || cluster.sealingKey().isPresent()) {
                all.add(
                        entry(
                                "sealing-key",
                                "",
                                Optional.empty(),
                                "a new first line in sealing.key, and ashlar secret reseal"));
            }
        }
        machines.tokens().stream()
                .filter(token -> token.usedBy().isEmpty() && !token.expired(machines.nowMillis()))
                .forEach(token ->
                        all.add(
                                entry(
                                        "join-token",
                                        token.id(),
                                        stored.millis(SecretTime.ofJoinToken(token)),
                                        "ashlar machine revoke-token " + token.id())));
        return all.stream();
    }

    private SecretsReport.Entry authority(String name, Machine.Role role) {
        Optional<Long> since =
                stored.millis(name)
                        .or(() ->
                                cluster.tls()
                                        .filter(files -> files.machines().isPresent())
                                        .map(files ->
                                                new TlsDirectory(files.directory())
                                                        .authorityCreated(role)
                                                        .toEpochMilli()));
        return entry("authority", name, since, "ashlar secret replace authority");
    }

    /** Returns the secrets whose replacement needs the operator, or another system. */
    Stream<SecretsReport.Entry> others() {
        List<SecretsReport.Entry> all = new ArrayList<>();
        for (StoreRow store : new NamedStores(cluster).list()) {
            String name = store.name();
            if (store.encrypted()) {
                all.add(
                        entry(
                                "store-key",
                                name,
                                Optional.of(store.keySetMillis()).filter(millis -> millis > 0),
                                "ashlar store add NEW LOCATION, and ashlar store copy %s NEW --move-schedules"
                                        .formatted(name)));
            }
            if (store.location().contains("://")) {
                all.add(
                        entry(
                                "store-credentials",
                                name,
                                Optional.of(store.credentialsSetMillis())
                                        .filter(millis -> millis > 0),
                                "ashlar store set %s --credentials FILE, and revoking the old ones at the provider"
                                        .formatted(name)));
            }
        }
        masterKeys()
                .forEach(key ->
                        all.add(
                                entry(
                                        "master-key",
                                        key,
                                        Optional.empty(),
                                        "ashlar volume rekey --all --master-key FILE")));
        stored.sealed().stream()
                .filter(one -> one.kind() == SealedSecret.Kind.HOST_KEY)
                .forEach(one ->
                        all.add(
                                sealed(
                                        "host-key",
                                        one.kind(),
                                        one.name(),
                                        "ashlar host-key rotate NQN")));
        cluster.ask(new Query.ListTokens(), Answer.Tokens.class).tokens().stream()
                .filter(token -> !token.expired(machines.nowMillis()))
                .forEach(token ->
                        all.add(
                                entry(
                                        "api-token",
                                        token.name(),
                                        Optional.of(token.createdAtMillis()),
                                        "ashlar token create NEW, and ashlar token revoke "
                                                + token.name())));
        cluster.ask(new Query.ListReceivers(), Answer.Receivers.class)
                .rows()
                .forEach(row ->
                        all.add(
                                sealed(
                                        "receiver",
                                        SealedSecret.Kind.RECEIVER,
                                        row.name(),
                                        "ashlar notify remove %s, and ashlar notify add with a new secret")));
        cluster.ask(new Query.ListRemotes(), Answer.Remotes.class)
                .rows()
                .forEach(row ->
                        all.add(
                                sealed(
                                        "remote-token",
                                        SealedSecret.Kind.REMOTE,
                                        row.name(),
                                        "ashlar remote set %s --save-token FILE, and revoking the old token in that cluster")));
        return all.stream();
    }

    private Stream<String> masterKeys() {
        return Stream.concat(
                        cluster.volumePages().withRetained().all(false).volumes().stream(),
                        new RecoverableVolumes(cluster)
                                .list("").stream().map(RecoverableVolume::row))
                .flatMap(volume -> volume.policy().key().stream())
                .filter(key -> encryption.find(key.master()).isEmpty())
                .map(key -> key.master().toString())
                .distinct()
                .sorted();
    }

    private SecretsReport.Entry sealed(
            String kind, SealedSecret.Kind row, String name, String replace) {
        return entry(kind, name, stored.millis(row.subject(name)), replace.replace("%s", name));
    }

    private SecretsReport.Entry entry(
            String kind, String name, Optional<Long> since, String replace) {
        return new SecretsReport.Entry(
                kind,
                name,
                since.map(Times::utc),
                since.map(millis -> Math.max(0, machines.nowMillis() - millis) / 1000),
                replace);
    }

    private List<Warning> problems() {
        List<Warning> all = new ArrayList<>();
        machines.list().stream()
                .flatMap(list -> list.keys().stream())
                .filter(state -> !state.settled())
                .forEach(state ->
                        all.add(
                                new Warning(
                                        "unfinished",
                                        state.name(),
                                        "the replacement of the key '%s' has not finished: repeat its 'ashlar secret replace'"
                                                .formatted(state.name()))));
        cluster.sealingKey()
                .map(key ->
                        stored.outdated(key).size()
                                + new ClusterEncryption(cluster).notSealedWith(key))
                .filter(count -> count > 0)
                .ifPresent(count ->
                        all.add(
                                new Warning(
                                        "old-sealing-key",
                                        KeyState.SEALING,
                                        "this machine's current sealing key does not seal %s: run 'ashlar secret reseal'"
                                                .formatted(Count.of(count, "secret")))));
        stored.knownByRemoved().forEach(member -> all.add(KnownSecrets.hint(member)));
        return all;
    }
}
