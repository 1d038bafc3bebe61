package io.ashlar.ops.secret;

import io.ashlar.common.config.KeyState;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.SealedSecret;
import io.ashlar.metadata.model.SecretTime;
import io.ashlar.ops.authority.KeyFiles;
import io.ashlar.ops.authority.Machines;
import io.ashlar.ops.authority.TlsDirectory;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Warning;
import io.ashlar.ops.volume.ClusterEncryption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * The sealed secrets in the mapping tables, and the recorded times.
 *
 * @param times by the name of a {@link SecretTime}
 */
public record StoredSecrets(List<SealedSecret> sealed, Map<String, SecretTime> times) {
    /** Bounds the size of a log entry. */
    private static final int BATCH = 16;

    private static final int MAX_PASSES = 10;

    /** Reads all pages. */
    public static StoredSecrets read(MetadataClient metadata) {
        List<SealedSecret> sealed = new ArrayList<>();
        Map<String, SecretTime> times = new TreeMap<>();
        for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
            Answer.Secrets page =
                    metadata.ask(new Query.ListSecrets(after.get()), Answer.Secrets.class);
            sealed.addAll(page.sealed());
            page.times().forEach(time -> times.put(time.name(), time));
            after = page.next();
        }
        return new StoredSecrets(sealed, times);
    }

    Optional<Long> millis(String name) {
        return Optional.ofNullable(times.get(name)).map(SecretTime::atMillis);
    }

    /** Returns the removed members that know a shared key which is still in use. */
    List<String> knownByRemoved() {
        return times.values().stream()
                .filter(time ->
                        KeyState.SHARED.stream()
                                .anyMatch(key -> millis(key).orElse(0L) <= time.atMillis()))
                .flatMap(time -> time.removedMember().stream())
                .toList();
    }

    /** Returns the secrets that are not sealed with the current key. */
    List<SealedSecret> outdated(SealingKey key) {
        return sealed.stream()
                .filter(one ->
                        !one.texts().stream().allMatch(text -> key.isCurrent(one.subject(), text)))
                .toList();
    }

    /**
     * Seals all secrets with this process's current key, which every machine must have already.
     *
     * @throws StorageException {@code INVALID}, after resealing the others, if no key opens one
     */
    public static void reseal(ClusterAccess cluster) {
        SealingKey key =
                cluster.sealingKey()
                        .orElseThrow(() ->
                                StorageException.invalid(
                                        "this machine's TLS directory has no " + SealingKey.FILE));
        if (Machines.read(cluster)
                        .list()
                        .flatMap(list -> list.key(KeyState.SEALING))
                        .filter(state -> !state.current().equals(key.fingerprint()))
                        .isPresent()
                && !keyFiles(cluster).hasSealingScript()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "this machine does not seal with the cluster's current key: check its agent");
        }
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            Map<Boolean, List<SealedSecret>> readable =
                    read(cluster).outdated(key).stream()
                            .collect(
                                    Collectors.partitioningBy(
                                            one -> resealed(key, one).isPresent()));
            List<SealedSecret> due = readable.getOrDefault(true, List.of());
            if (due.isEmpty()) {
                new ClusterEncryption(cluster).reseal();
                List<SealedSecret> lost = readable.getOrDefault(false, List.of());
                StorageException.require(
                        lost.isEmpty(),
                        "no key in %s decrypts %s: add the missing key as a further line, or set those secrets again. Then run 'ashlar secret reseal'"
                                .formatted(
                                        SealingKey.FILE,
                                        Count.names(
                                                lost.stream().map(SealedSecret::subject).toList(),
                                                "secret")));
                return;
            }
            due.stream()
                    .gather(Gatherers.windowFixed(BATCH))
                    .forEach(batch -> submit(cluster, key, batch));
        }
        throw new StorageException(
                ErrorCode.CONFLICT,
                "another process keeps sealing with an old key: correct its %s, and run 'ashlar secret reseal'"
                        .formatted(SealingKey.FILE));
    }

    /**
     * Reseals after a replacement of the sealing key, unless processes without an agent may have a
     * copy of the old one. They have certificates of an outside CA.
     */
    public static Warning resealUnlessCopied(ClusterAccess cluster) {
        boolean agentless = keyFiles(cluster).trustsOutsideAuthority();
        if (!agentless) {
            reseal(cluster);
        }
        return new Warning(
                agentless ? "not-resealed" : "outdated-copies",
                KeyState.SEALING,
                "copies of %s are outdated, such as one in a Kubernetes Secret or with a table export: replace them%s"
                        .formatted(
                                SealingKey.FILE,
                                agentless
                                        ? ". Then run 'ashlar secret reseal', because the stored secrets still have the old key"
                                        : ""));
    }

    private static KeyFiles keyFiles(ClusterAccess cluster) {
        return new KeyFiles(new TlsDirectory(cluster.tls().orElseThrow().directory()));
    }

    /** After a concurrent change, the next pass reads the rows again. */
    private static void submit(ClusterAccess cluster, SealingKey key, List<SealedSecret> batch) {
        Answer answer =
                cluster.submit(
                        new Command.Reseal(
                                batch,
                                batch.stream()
                                        .map(one -> resealed(key, one).orElseThrow())
                                        .toList()));
        if (!Rejections.is(answer, ErrorCode.CONFLICT)) {
            var _ = Rejections.expect(answer, Answer.Done.class);
        }
    }

    private static Optional<SealedSecret> resealed(SealingKey key, SealedSecret secret) {
        String subject = secret.subject();
        return StorageException.unless(
                ErrorCode.INVALID,
                () ->
                        new SealedSecret(
                                secret.kind(),
                                secret.name(),
                                secret.texts().stream()
                                        .map(text -> key.seal(subject, key.unseal(subject, text)))
                                        .toList()));
    }
}
