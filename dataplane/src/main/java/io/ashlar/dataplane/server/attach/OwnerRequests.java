package io.ashlar.dataplane.server.attach;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.Consistency;
import io.ashlar.common.id.Opener;
import io.ashlar.common.id.PublishedName;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.common.time.Polling;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.volume.OwnerRequest;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.Freeze;
import io.ashlar.metadata.model.Publications.Publication;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.VolumeRow;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/**
 * Passes what hosts ask about the ownership of volumes on to the metadata group. Thread-safe; all
 * methods block.
 */
final class OwnerRequests {
    /** Long enough for the leader to learn that a client has just disconnected. */
    private static final Duration CLIENTS_TIMEOUT = Duration.ofSeconds(5);

    /** As long as a host keeps a volume frozen, and well below its timeout for a reply. */
    private static final Duration FREEZE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(5);

    /** How often the leader is asked for freezes, however many hosts wait for them. */
    private static final Duration FREEZE_INTERVAL = Duration.ofMillis(500);

    private final MetadataClient metadata;
    private final ServerId self;
    private final ReentrantLock listing = new ReentrantLock();
    private volatile List<Freeze> freezes = List.of();
    private long listedAt = System.nanoTime() - FREEZE_INTERVAL.toNanos();
    private volatile boolean recordsOwners;

    OwnerRequests(MetadataClient metadata, ServerId self) {
        this.metadata = metadata;
        this.self = self;
    }

    List<String> answer(OwnerRequest request, SocketAddress client) {
        if (!recordsOwners()) {
            return List.of();
        }
        return switch (request) {
            case OwnerRequest.Take take -> take(take, client);
            case OwnerRequest.Release release -> release(release);
            case OwnerRequest.ExpectMigration(String export) -> {
                admit(find(export).id(), client, /* migration= */ true);
                yield List.of();
            }
            case OwnerRequest.AwaitFreezes(UUID boot) -> awaitFreezes(boot);
            case OwnerRequest.ReportFreeze report -> reportFreeze(report);
        };
    }

    /** A leader of release 0.3.0 knows none of the requests. The version never falls. */
    private boolean recordsOwners() {
        if (!recordsOwners
                && metadata.ask(new Query.ShowVersions(), Answer.Versions.class)
                        .clusterVersion()
                        .isAtLeast(ClusterVersion.V0_4_0)) {
            recordsOwners = true;
        }
        return recordsOwners;
    }

    /**
     * Refuses a writer without a publication with {@code IN_USE}, while one on another machine is
     * attached. Without an answer it is admitted, because it may be failing over (P9).
     */
    void admitWriter(VolumeId volume, SocketAddress client) {
        try {
            if (recordsOwners()) {
                admit(volume, client, /* migration= */ false);
            }
        } catch (StorageException e) {
            if (e.code() == ErrorCode.IN_USE) {
                throw e;
            }
        }
    }

    private void admit(VolumeId volume, SocketAddress client, boolean migration) {
        Query query =
                new Query.AdmitClient(
                        new AttachedClient(
                                volume,
                                self,
                                "nbd",
                                AccessRules.host(client),
                                /* readOnly= */ false),
                        migration);
        var _ =
                awaitOtherClients(
                        Set.of(ErrorCode.CONFLICT), () -> metadata.ask(query, Answer.Done.class));
    }

    private static <T> T awaitOtherClients(Set<ErrorCode> temporary, Supplier<T> request) {
        try {
            return Polling.retry(CLIENTS_TIMEOUT, temporary, request);
        } catch (StorageException e) {
            throw e.code() == ErrorCode.CONFLICT
                    ? new StorageException(ErrorCode.IN_USE, String.valueOf(e.getMessage()), e)
                    : e;
        }
    }

    private List<String> take(OwnerRequest.Take take, SocketAddress client) {
        if (PublishedName.numberOf(take.export()) != 0) {
            return List.of();
        }
        Command command =
                new Command.TakeVolume(find(take.export()).id(), take.opener(), take.migration());
        VolumeRow taken =
                awaitOtherClients(
                        Set.of(ErrorCode.CONFLICT, ErrorCode.UNAVAILABLE),
                        () -> metadata.submit(command, Answer.Volume.class).view().volume());
        if (take.migration() && taken.publications().rows().isEmpty()) {
            admit(taken.id(), client, /* migration= */ true);
        }
        return taken.publications().ownedBy(take.opener()::equals).stream()
                .map(grant -> new PublishedName(take.export(), grant.number()).toString())
                .toList();
    }

    /** Checks the opener too, because a new volume with the same name uses the same numbers. */
    private List<String> release(OwnerRequest.Release release) {
        VolumeRow row = find(release.export());
        Opener opener = release.opener();
        long number = PublishedName.numberOf(release.export());
        for (Publication own :
                row.publications().ownedBy(number == 0 ? opener::equals : opener::isSameDevice)) {
            if (number == 0 || number == own.number()) {
                metadata.submit(
                        new Command.UnpublishVolume(row.name(), own.node(), own.number()),
                        Answer.Volume.class);
            }
        }
        return List.of();
    }

    private List<String> awaitFreezes(UUID boot) {
        return Polling.until(
                AWAIT_TIMEOUT,
                () ->
                        freezes().stream()
                                .filter(one -> one.boot().equals(boot))
                                .map(one ->
                                        "%s %s %s %s"
                                                .formatted(
                                                        one.export(),
                                                        one.volume().value(),
                                                        one.snapshot().value(),
                                                        one.group().value()))
                                .toList(),
                lines -> !lines.isEmpty());
    }

    /** Only one thread asks. The others use the last list, so that they never queue up. */
    private List<Freeze> freezes() {
        if (listing.tryLock()) {
            try {
                if (System.nanoTime() - listedAt >= FREEZE_INTERVAL.toNanos()) {
                    listedAt = System.nanoTime();
                    freezes = metadata.ask(new Query.ListFreezes(), Answer.Freezes.class).freezes();
                }
            } finally {
                listing.unlock();
            }
        }
        return freezes;
    }

    private List<String> reportFreeze(OwnerRequest.ReportFreeze report) {
        VolumeRow row = find(report.export());
        long number = PublishedName.numberOf(report.export());
        if (row.publications().owned().stream().noneMatch(own -> own.number() == number)) {
            throw new StorageException(ErrorCode.DENIED, "this machine no longer owns the volume");
        }
        metadata.submit(
                new Command.RecordFreeze(
                        row.id(), report.snapshot(), report.next(), report.failure()),
                Answer.Done.class);
        if (report.next() == Consistency.FROZEN
                && !Polling.until(FREEZE_TIMEOUT, () -> isTaken(row.id(), report.snapshot()))) {
            throw new StorageException(ErrorCode.CONFLICT, "the snapshot was not taken in time");
        }
        return List.of();
    }

    private boolean isTaken(VolumeId volume, SnapshotId snapshot) {
        List<SnapshotRow> rows =
                metadata.ask(new Query.ReadSnapshot(volume, snapshot), Answer.Snapshots.class)
                        .snapshots();
        if (rows.isEmpty()) {
            throw new StorageException(ErrorCode.NOT_FOUND, "the snapshot was given up");
        }
        return rows.getFirst().taken();
    }

    private VolumeRow find(String export) {
        Query query =
                new Query.ShowVolume(
                        AccessRules.volume(export), /* retained= */ false, /* former= */ true);
        return metadata.ask(query, Answer.Volume.class).view().volume();
    }
}
