package io.ashlar.ops.kubernetes.claim;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.backup.ClaimName;
import io.ashlar.ops.backup.store.Backup;
import io.ashlar.ops.backup.store.BackupStoreAccess;
import io.ashlar.ops.backup.store.Backups;
import io.ashlar.ops.backup.store.LabelledBackup;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.grpc.Status;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether a store has backups of an earlier claim with the name of a new one. A search
 * runs in the background, because it may outlast a call. Callers make one call per volume at a
 * time.
 */
public final class EarlierBackups {

    private static final Logger LOG = LoggerFactory.getLogger(EarlierBackups.class);

    private static final int PARALLEL_VOLUMES = 8;

    /** A volume gets another claim only if an operator binds it again. */
    private static final Duration REREAD = Duration.ofHours(1);

    private record Directory(String store, String volume) {}

    private record Owners(Set<ClaimName> claims, long readNanos) {}

    private final ClusterCalls cluster;
    private final Duration callTime;
    private final Map<String, CompletableFuture<Optional<Backup>>> searches =
            new ConcurrentHashMap<>();

    /** Lets a search skip the backups of other claims. */
    private final Map<Directory, Owners> owners = new ConcurrentHashMap<>();

    /** {@code callTime} is how long a call waits for its search. */
    public EarlierBackups(ClusterCalls cluster, Duration callTime) {
        this.cluster = cluster;
        this.callTime = callTime;
    }

    /**
     * Returns the claim's newest backup that has data.
     *
     * @throws CallFailure {@code ABORTED} while the search runs
     * @throws StorageException if the store, or all backups of some volume, cannot be read
     */
    Optional<Backup> newest(String volume, ClaimName claim, BackupStoreAccess store) {
        CompletableFuture<Optional<Backup>> search =
                searches.computeIfAbsent(
                        volume,
                        _ ->
                                CompletableFuture.supplyAsync(
                                        () -> search(claim, store), Thread::startVirtualThread));
        try {
            Optional<Backup> found = search.get(callTime.toNanos(), TimeUnit.NANOSECONDS);
            forget(volume);
            return found;
        } catch (ExecutionException e) {
            forget(volume);
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        } catch (TimeoutException _) {
            throw inProgress(claim);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw inProgress(claim);
        }
    }

    private static CallFailure inProgress(ClaimName claim) {
        return new CallFailure(
                Status.ABORTED,
                "the search for earlier backups of claim '%s' is in progress".formatted(claim));
    }

    /** Drops the search for a volume that no longer needs its result. */
    void forget(String volume) {
        var _ = searches.remove(volume);
    }

    /** One search runs at a time, so that the next finds the {@link #owners} known. */
    private synchronized Optional<Backup> search(ClaimName claim, BackupStoreAccess store) {
        String location = store.location();
        if (location.startsWith("/") && Files.notExists(Path.of(location))) {
            return Optional.empty();
        }
        owners.values().removeIf(known -> System.nanoTime() - known.readNanos() > REREAD.toNanos());
        return store.use(
                cluster,
                LOG::warn,
                backups ->
                        backups.volumes().stream()
                                .map(volume -> new Directory(location, volume))
                                .filter(directory -> mayBelongTo(claim, directory))
                                .gather(
                                        Gatherers.mapConcurrent(
                                                PARALLEL_VOLUMES,
                                                directory -> read(backups, directory)))
                                .flatMap(List::stream)
                                .filter(each ->
                                        ClaimName.of(each.labels()).equals(Optional.of(claim)))
                                .map(LabelledBackup::backup)
                                .filter(backup -> backup.data() > 0)
                                .max(Comparator.comparingLong(Backup::atMillis)));
    }

    private boolean mayBelongTo(ClaimName claim, Directory directory) {
        Owners known = owners.get(directory);
        return known == null || known.claims().contains(claim);
    }

    private List<LabelledBackup> read(Backups backups, Directory directory) {
        List<String> problems = new ArrayList<>();
        List<LabelledBackup> found =
                backups.listLabelled(
                        Optional.of(directory.volume()), (_, problem) -> problems.add(problem));
        if (!found.isEmpty()) {
            Set<ClaimName> claims =
                    found.stream()
                            .flatMap(each -> ClaimName.of(each.labels()).stream())
                            .collect(Collectors.toSet());
            owners.put(directory, new Owners(claims, System.nanoTime()));
        } else if (!problems.isEmpty()) {
            // The claim's event must not name the backups of others.
            LOG.warn("{}", problems.getFirst());
            throw new StorageException(
                    ErrorCode.CORRUPT,
                    "some backups in the store are damaged or have another key: see 'ashlar backup claims'");
        }
        return found;
    }
}
