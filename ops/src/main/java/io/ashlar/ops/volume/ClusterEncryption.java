package io.ashlar.ops.volume;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.crypt.MasterKey;
import io.ashlar.common.crypt.MasterKeys;
import io.ashlar.common.crypt.SealingKey;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.DurableFile;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.Rejections;
import io.ashlar.metadata.model.EncryptionRow;
import io.ashlar.ops.cluster.Audit;
import io.ashlar.ops.cluster.ClusterAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Changes the cluster's encryption setting, and manages its own master keys. They are in one row,
 * sealed with the sealing key. A key is stored first, and wraps volume keys only once the servers
 * have loaded it. Each action can be repeated after it was interrupted at any step.
 *
 * <p>To replace the sealing key, give the new one to the servers, and call {@link #reseal}. To
 * replace the master key as well, call {@link #replaceKey} afterwards, so that the old sealing key
 * never seals the new master key. Both do nothing in a cluster without a master key.
 *
 * @param timeout how long to wait for the servers to load a key, and for a metadata leader
 */
public record ClusterEncryption(ClusterAccess cluster, Duration timeout) {
    private static final Set<ErrorCode> TEMPORARY =
            Set.of(ErrorCode.LOCKED, ErrorCode.CONFLICT, ErrorCode.UNAVAILABLE);

    private static final String KIT_HEADER =
"""
# The recovery kit for the encrypted volumes of an Ashlar cluster. Keep it secret, and outside the cluster.
# If the metadata or the sealing key was lost:
#     ashlar encryption import KIT
# To read a volume from a device, without a cluster, add --master-key KIT to 'ashlar device export'.
""";

    public ClusterEncryption(ClusterAccess cluster) {
        this(cluster, Duration.ofSeconds(30));
    }

    /** Returns the setting, and the keys with their creation times but without their secrets. */
    public static EncryptionRow state(MetadataClient metadata) {
        return read(metadata, new Query.ShowEncryption());
    }

    private static EncryptionRow read(MetadataClient metadata, Query query) {
        return Rejections.ifSupported(() -> metadata.ask(query, Answer.Encryption.class).row())
                .orElse(EncryptionRow.NONE);
    }

    /** Turns the setting on or off. The first use generates the master key. */
    public void require(boolean on) {
        if (on) {
            change(row -> row.current().isPresent() ? row : withNewKey(row, Instant.EPOCH));
        }
        change(row ->
                (on && row.current().isEmpty() ? row.usingNewestKey() : row).withRequired(on));
    }

    /**
     * Replaces the master key, and rewraps the volume keys that an earlier one wraps, including
     * those of deleted volumes. Clients are not affected. The recovery kit is then outdated.
     *
     * @param since when this replacement was first started. A key that was generated since then is
     *     kept, so a repetition with the same time resumes. One with a later time starts again
     * @return the volumes whose keys were rewrapped
     * @throws StorageException {@code LOCKED} if a running server does not load the new key
     */
    public List<String> replaceKey(Instant since) {
        if (state(cluster).current().isEmpty()) {
            return List.of();
        }
        change(row -> withNewKey(row, since));
        change(EncryptionRow::usingNewestKey);
        EncryptionRow now = state(cluster);
        if (now.current().flatMap(now::find).orElseThrow().createdMillis() < since.toEpochMilli()) {
            throw new StorageException(
                    ErrorCode.CONFLICT,
                    "another command has dropped the new master key: repeat the replacement");
        }
        return Polling.retry(
                timeout,
                TEMPORARY,
                () -> {
                    MasterKeys keys = MasterKeys.of(unseal(stored().usedKeys()));
                    return new KeyRewrap(cluster, keys)
                            .all(master -> keys.find(master).isPresent());
                });
    }

    /**
     * Seals all keys with the first key of this machine's sealing key file, which must still have
     * the earlier one. A key that was never in use and cannot be read is dropped.
     */
    public void reseal() {
        change(row -> row.keys().isEmpty() ? row : resealed(row, sealingKey()));
    }

    /** Counts the keys that an earlier sealing key has sealed. */
    public long notSealedWith(SealingKey sealing) {
        return stored().keys().stream()
                .filter(key -> !MasterKey.isSealedWith(sealing, key.id(), key.sealed()))
                .count();
    }

    private static EncryptionRow resealed(EncryptionRow row, SealingKey sealing) {
        return row.withKeys(
                row.keys().stream()
                        .filter(key ->
                                row.usedKeys().contains(key) || tryUnseal(sealing, key).isPresent())
                        .map(key ->
                                key.withSealed(
                                        MasterKey.unseal(sealing, key.id(), key.sealed())
                                                .seal(sealing)))
                        .toList());
    }

    /** Writes the recovery kit: a master key file with all keys. No other file is overwritten. */
    public void writeKit(Path file) {
        String text =
                unseal(withKeys(stored()).keys()).stream()
                        .map(MasterKey::line)
                        .collect(Collectors.joining("\n", KIT_HEADER, "\n"));
        if (Files.exists(file)) {
            throw new StorageException(
                    ErrorCode.ALREADY_EXISTS,
                    file + " exists, and is not overwritten: choose another file");
        }
        new Audit("encryption.kit", "", "file=" + file.toAbsolutePath()).record(cluster);
        try {
            DurableFile.replacePrivately(file, out -> out.write(text.getBytes(UTF_8)));
        } catch (IOException e) {
            throw StorageException.io("cannot write the recovery kit " + file, e);
        }
    }

    /** Records that a kit exists outside the cluster, after checking that it has every key. */
    public void confirmKit(MasterKeys kit) {
        change(row ->
                withKeys(row)
                        .withEachKey(key -> {
                            if (kit.find(key.id()).isEmpty()) {
                                throw StorageException.invalid(
                                        "%s lacks master key '%s': write a new kit with 'ashlar encryption kit FILE'"
                                                .formatted(kit, key.id().name()));
                            }
                            return key.asConfirmed();
                        }));
    }

    /**
     * Stores the keys of a file, sealed with the present sealing key. Its first key becomes the
     * current one if the cluster has none, or if the file lists it before the current one.
     */
    public void importKeys(MasterKeys file) {
        SealingKey sealing = sealingKey();
        change(row -> {
            List<EncryptionRow.Key> keys = new ArrayList<>();
            for (EncryptionRow.Key key : row.usedKeys()) {
                // A key that is neither in the file nor readable shows a wrong sealing key, or an
                // outdated kit.
                MasterKey plain =
                        file.find(key.id())
                                .orElseGet(() -> MasterKey.unseal(sealing, key.id(), key.sealed()));
                keys.add(key.withSealed(plain.named(key.id().name()).seal(sealing)));
            }
            // A kit that is newer than the tables lists the successors of their keys first.
            boolean beforeKnown = row.current().flatMap(file::find).isPresent();
            int successors = 0;
            for (MasterKey key : file.all()) {
                if (keys.stream().noneMatch(known -> known.id().sameKey(key.id()))) {
                    if (keys.stream()
                            .anyMatch(known -> known.id().name().equals(key.id().name()))) {
                        throw StorageException.invalid(
                                "the cluster has another master key named '%s': rename the one in %s"
                                        .formatted(key.id().name(), file));
                    }
                    keys.add(
                            beforeKnown ? successors++ : keys.size(),
                            new EncryptionRow.Key(key.id(), key.seal(sealing), 0, false));
                } else {
                    beforeKnown = false;
                }
            }
            return row.withKeys(keys);
        });
        change(EncryptionRow::usingNewestKey);
    }

    /**
     * Adds a key, unless the newest one is recent enough. A key that was never in use is dropped if
     * it is too old, or was sealed by a machine with a wrong sealing key.
     */
    private EncryptionRow withNewKey(EncryptionRow row, Instant since) {
        SealingKey sealing = sealingKey();
        List<MasterKey> _ = unseal(row.usedKeys()); // proves that this is the cluster's sealing key
        if (row.keys().stream()
                .limit(1)
                .anyMatch(key ->
                        key.createdMillis() >= since.toEpochMilli()
                                && tryUnseal(sealing, key).isPresent())) {
            return row;
        }
        Instant now = Instant.now();
        MasterKey key = MasterKey.generate(LocalDate.ofInstant(now, ZoneOffset.UTC));
        List<EncryptionRow.Key> keys = new ArrayList<>(row.usedKeys());
        keys.addFirst(
                new EncryptionRow.Key(key.id(), key.seal(sealing), now.toEpochMilli(), false));
        return row.withKeys(keys);
    }

    private void change(UnaryOperator<EncryptionRow> change) {
        Polling.retry(
                timeout,
                TEMPORARY,
                () -> {
                    EncryptionRow now = stored();
                    EncryptionRow next = change.apply(now);
                    if (!next.equals(now)) {
                        cluster.submit(new Command.ConfigureEncryption(next), Answer.Done.class);
                    }
                });
    }

    private EncryptionRow stored() {
        return read(cluster, new Query.ReadMasterKeys());
    }

    private static EncryptionRow withKeys(EncryptionRow row) {
        if (row.keys().isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "the cluster has no master key: 'ashlar settings --encryption on' generates one");
        }
        return row;
    }

    private List<MasterKey> unseal(List<EncryptionRow.Key> keys) {
        SealingKey sealing = sealingKey();
        return keys.stream().map(key -> MasterKey.unseal(sealing, key.id(), key.sealed())).toList();
    }

    private static Optional<MasterKey> tryUnseal(SealingKey sealing, EncryptionRow.Key key) {
        return StorageException.unless(
                ErrorCode.INVALID, () -> MasterKey.unseal(sealing, key.id(), key.sealed()));
    }

    private SealingKey sealingKey() {
        return cluster.sealingKey()
                .orElseThrow(() ->
                        StorageException.invalid(
                                "the cluster's master key needs %s in the directory of --tls: see install/encryption.md"
                                        .formatted(SealingKey.FILE)));
    }
}
