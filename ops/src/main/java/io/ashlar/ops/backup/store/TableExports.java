package io.ashlar.ops.backup.store;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.objects.Compression;
import io.ashlar.common.objects.ObjectStore;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Saves copies of a cluster's metadata (exports of its mapping tables) in a backup store, and reads
 * them back. Each export is an object named {@code _tables/CLUSTER-KEY-NUMBER}; {@code _tables} is
 * not a valid volume name, so it cannot clash with one. The newest five exports are kept for each
 * combination of cluster and encryption key.
 */
final class TableExports {
    private static final String DIRECTORY = "_tables/";
    private static final int KEPT = 5;

    private record Export(String object, String cluster, long number, Instant modified) {}

    private final ObjectStore objects;
    private final PackForm form;
    private final String keyId;

    TableExports(ObjectStore objects, Optional<BackupKey> key, Compression compression) {
        this.objects = objects;
        this.form = new PackForm(compression, key);
        this.keyId = key.map(secret -> secret.checkValue(DIRECTORY)).orElse("plain");
    }

    /** Stores an export, reads it back to verify it, and only then deletes the oldest exports. */
    void save(String cluster, byte[] text) {
        List<Export> earlier = list(Optional.of(cluster));
        long number = earlier.isEmpty() ? 1 : earlier.getFirst().number + 1;
        String object = DIRECTORY + cluster + "-" + keyId + "-" + number;
        objects.write(object, form.sealObject(object, text));
        form.openObject(object, objects.read(object));
        earlier.stream().skip(KEPT - 1).forEach(export -> objects.delete(export.object));
    }

    /**
     * Returns the newest export that can be read. {@code cluster} is required if the store has
     * exports of several clusters.
     */
    byte[] newest(Optional<String> cluster, Consumer<String> warnings) {
        List<Export> exports = list(cluster);
        List<String> clusters = exports.stream().map(Export::cluster).distinct().sorted().toList();
        if (clusters.size() > 1) {
            throw new StorageException(
                    ErrorCode.WRONG_CLUSTER,
                    "the store has the tables of several clusters (%s): choose one with --cluster ID"
                            .formatted(String.join(", ", clusters)));
        }
        for (Export export : exports) {
            Optional<byte[]> text =
                    VolumeStore.unlessDamaged(
                            () -> form.openObject(export.object, objects.read(export.object)));
            if (text.isPresent()) {
                return text.get();
            }
            warnings.accept(export.object + " is damaged");
        }
        throw new StorageException(
                ErrorCode.NOT_FOUND,
                "the store has no readable export of the mapping tables for this key: only scheduled backups store one");
    }

    /** Copies each cluster's newest export, unless the target has got one since. */
    void copyTo(TableExports target, Consumer<String> warnings) {
        Set<String> done = new HashSet<>();
        for (Export export : list(Optional.empty())) {
            if (done.add(export.cluster)
                    && target.list(Optional.of(export.cluster)).stream()
                            .allMatch(other -> other.modified.isBefore(export.modified))) {
                VolumeStore.unlessDamaged(() -> newest(Optional.of(export.cluster), warnings))
                        .ifPresent(text -> target.save(export.cluster, text));
            }
        }
    }

    /** Lists the exports that were written with this key, the newest first. */
    private List<Export> list(Optional<String> cluster) {
        Pattern name = Pattern.compile(DIRECTORY + "(.+)-" + keyId + "-(\\d{1,18})");
        return objects.list(DIRECTORY).stream()
                .flatMap(entry ->
                        Stream.of(name.matcher(entry.name()))
                                .filter(Matcher::matches)
                                .map(match ->
                                        new Export(
                                                match.group(),
                                                match.group(1),
                                                Long.parseLong(match.group(2)),
                                                entry.modified())))
                .filter(export -> cluster.map(export.cluster::equals).orElse(true))
                .sorted(Comparator.comparingLong(Export::number).reversed())
                .toList();
    }
}
