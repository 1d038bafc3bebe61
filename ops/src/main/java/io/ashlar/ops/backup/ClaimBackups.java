package io.ashlar.ops.backup;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.metadata.model.Labels;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.LabelledBackup;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The backups of Kubernetes claims in one store, found by the labels that they record. No cluster
 * is needed. A message about one claim never names the backups of another.
 */
public final class ClaimBackups {

    private static final int MAX_NAMED = 5;

    private final List<LabelledBackup> all;

    /** The volumes with backups that could not be read. */
    private final Set<String> damaged;

    /** Takes backups that are grouped by volume, with the oldest of each volume first. */
    ClaimBackups(List<LabelledBackup> all, Set<String> damaged) {
        this.all = all;
        this.damaged = damaged;
    }

    /**
     * Reads the description of every backup in the store, and warns of each that it cannot read.
     */
    public static ClaimBackups read(Backups backups, Consumer<String> warnings) {
        Set<String> damaged = new HashSet<>();
        List<LabelledBackup> all =
                backups.listLabelled(
                        Optional.empty(),
                        (volume, problem) -> {
                            damaged.add(volume);
                            warnings.accept(problem);
                        });
        return new ClaimBackups(all, damaged);
    }

    /**
     * Returns the backup of a claim that has this name, or else the newest.
     *
     * @throws StorageException {@code CORRUPT} if an unreadable backup may be newer
     */
    public static Backup find(
            Backups backups,
            ClaimName claim,
            Optional<String> name,
            ClusterId cluster,
            Consumer<String> warnings) {
        ClaimBackups found = read(backups, warnings);
        if (name.isPresent()) {
            return found.named(claim, name.get());
        }
        Backup newest = found.newest(claim, cluster.toString());
        Backup _ =
                backups.find(
                        newest.volume(),
                        Optional.empty(),
                        Optional.of(cluster)); // checks for such damage
        return newest;
    }

    /** Lists the backups of all claims, of a {@code NAMESPACE}, or of {@code NAMESPACE/CLAIM}. */
    public ClaimBackupsReport report(Optional<String> filter) {
        return new ClaimBackupsReport(
                all.stream()
                        .flatMap(each ->
                                ClaimName.of(each.labels())
                                        .filter(claim -> matches(claim, filter))
                                        .map(claim -> row(claim, each.backup()))
                                        .stream())
                        .sorted(
                                Comparator.comparing(ClaimBackupsReport.Row::namespace)
                                        .thenComparing(ClaimBackupsReport.Row::claim)
                                        .thenComparing(row -> Instant.parse(row.at())))
                        .toList());
    }

    private static boolean matches(ClaimName claim, Optional<String> filter) {
        return filter.map(text -> text.equals(claim.namespace()) || text.equals(claim.toString()))
                .orElse(true);
    }

    private static ClaimBackupsReport.Row row(ClaimName claim, Backup backup) {
        return new ClaimBackupsReport.Row(
                claim.namespace(),
                claim.name(),
                backup.name(),
                Instant.ofEpochMilli(backup.atMillis()).toString(),
                backup.size(),
                backup.data(),
                backup.volume());
    }

    private List<LabelledBackup> of(ClaimName claim) {
        List<LabelledBackup> found =
                all.stream()
                        .filter(each -> ClaimName.of(each.labels()).equals(Optional.of(claim)))
                        .toList();
        if (found.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "the store has no backup of claim '%s'%s".formatted(claim, unreadable()));
        }
        return found;
    }

    private String unreadable() {
        return damaged.isEmpty()
                ? ""
                : ". Some backups in the store are damaged or have another key: see 'ashlar backup claims'";
    }

    Backup named(ClaimName claim, String name) {
        List<LabelledBackup> own = of(claim);
        List<Backup> named =
                own.stream()
                        .map(LabelledBackup::backup)
                        .filter(backup ->
                                backup.name().equals(name) || backup.fullName().equals(name))
                        .toList();
        if (named.isEmpty()) {
            throw new StorageException(
                    ErrorCode.NOT_FOUND,
                    "claim '%s' has no backup '%s'; its newest are %s%s"
                            .formatted(claim, name, names(own), unreadable()));
        }
        if (named.size() > 1) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "several volumes of claim '%s' have a backup '%s': name one of %s"
                            .formatted(
                                    claim,
                                    name,
                                    named.stream()
                                            .map(Backup::fullName)
                                            .collect(Collectors.joining(", "))));
        }
        return named.getFirst();
    }

    /**
     * A claim that is created again by mistake is empty, and is backed up at once. That backup must
     * not silently take the place of those with the data. Nor must that of a trial restore in
     * another cluster.
     */
    Backup newest(ClaimName claim, String cluster) {
        List<LabelledBackup> own = of(claim);
        Map<String, LabelledBackup> newestByVolume = new LinkedHashMap<>();
        own.forEach(each -> newestByVolume.merge(volumeKey(each), each, ClaimBackups::later));
        List<LabelledBackup> candidates =
                newestByVolume.values().stream()
                        .sorted(Comparator.comparingLong(each -> -usedAt(each)))
                        .toList();
        LabelledBackup newest = candidates.getFirst();
        if (candidates.size() > 1 && !newest.labels().containsKey(Labels.RESTORED_BY)) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "claim '%s' was created again without a restore, so its newest backup may lack the earlier data: name a backup after '@'. The last backups of its volumes are %s"
                            .formatted(claim, names(candidates)));
        }
        if (candidates.stream()
                .skip(1)
                .anyMatch(other -> overlaps(newest, other, own) || hasReplaced(other, newest))) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "several volumes were backed up as claim '%s' in the same period: name a backup after '@'. The last backups of its volumes are %s"
                            .formatted(
                                    claim,
                                    candidates.stream()
                                            .limit(MAX_NAMED)
                                            .map(each -> each.backup().fullName())
                                            .collect(Collectors.joining(", "))));
        }
        if (!newest.backup().cluster().equals(cluster)
                && candidates.stream()
                        .anyMatch(other ->
                                !other.backup().cluster().equals(newest.backup().cluster()))) {
            throw new StorageException(
                    ErrorCode.INVALID,
                    "several clusters have backed up claim '%s': name a backup after '@'. The last backups of its volumes are %s"
                            .formatted(claim, names(candidates)));
        }
        if (hasUnknownVolume()) {
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "some backups in the store cannot be read, and may be the newest of claim '%s': see 'ashlar backup claims', or name a backup after '@'. The newest readable one is %s"
                            .formatted(claim, newest.backup().name()));
        }
        return newest.backup();
    }

    private static String volumeKey(LabelledBackup each) {
        return each.backup().cluster() + "/" + each.backup().volumeId();
    }

    /** Only the backups of a renamed volume, which are in two directories, are compared by time. */
    private static LabelledBackup later(LabelledBackup first, LabelledBackup next) {
        return first.backup().volume().equals(next.backup().volume())
                        || first.backup().atMillis() <= next.backup().atMillis()
                ? next
                : first;
    }

    /** Returns the time of the claim's data in a backup. A released volume has no later data. */
    private static long usedAt(LabelledBackup each) {
        long at = each.backup().atMillis();
        String released = each.labels().get(ClaimName.RELEASED_LABEL);
        try {
            return released == null ? at : Math.min(at, Instant.parse(released).toEpochMilli());
        } catch (DateTimeException | ArithmeticException _) {
            return at; // anyone who may label the volume can change the value
        }
    }

    /** Whether {@code other} is later than some backup of the volume of {@code newest}. */
    private static boolean overlaps(
            LabelledBackup newest, LabelledBackup other, List<LabelledBackup> all) {
        return all.stream()
                .anyMatch(each ->
                        volumeKey(each).equals(volumeKey(newest)) && usedAt(each) < usedAt(other));
    }

    /** Whether the cluster created the first volume after the second, and has not released it. */
    private static boolean hasReplaced(LabelledBackup first, LabelledBackup second) {
        return first.backup().cluster().equals(second.backup().cluster())
                && first.backup().volumeId() > second.backup().volumeId()
                && !first.labels().containsKey(ClaimName.RELEASED_LABEL);
    }

    /** Only a readable backup says to which claim a volume belongs. */
    private boolean hasUnknownVolume() {
        Set<String> unknown = new HashSet<>(damaged);
        all.forEach(each -> unknown.remove(each.backup().volume()));
        return !unknown.isEmpty();
    }

    private static List<LabelledBackup> newestFirst(List<LabelledBackup> backups) {
        return backups.stream()
                .sorted(Comparator.comparingLong(each -> -each.backup().atMillis()))
                .toList();
    }

    private static String names(List<LabelledBackup> backups) {
        return newestFirst(backups).stream()
                .limit(MAX_NAMED)
                .map(each -> each.backup().name())
                .collect(Collectors.joining(", "));
    }
}
