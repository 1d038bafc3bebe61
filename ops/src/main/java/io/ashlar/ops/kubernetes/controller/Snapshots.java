package io.ashlar.ops.kubernetes.controller;

import csi.v1.Csi.CreateSnapshotRequest;
import csi.v1.Csi.CreateSnapshotResponse;
import csi.v1.Csi.DeleteSnapshotRequest;
import csi.v1.Csi.GetSnapshotRequest;
import csi.v1.Csi.GetSnapshotResponse;
import csi.v1.Csi.ListSnapshotsRequest;
import csi.v1.Csi.ListSnapshotsResponse;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.grpc.CallFailure;
import io.ashlar.ops.kubernetes.service.ClusterCalls;
import io.ashlar.ops.kubernetes.service.Methods;
import io.ashlar.ops.kubernetes.service.NamedSnapshot;
import io.ashlar.ops.kubernetes.service.Names;
import io.ashlar.ops.kubernetes.service.OperationLocks;
import io.ashlar.ops.kubernetes.service.Requests;
import io.grpc.Status;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The Controller calls that create, list and delete snapshots. */
public record Snapshots(ClusterCalls cluster, OperationLocks locks) {

    private static final int MAX_ID_LENGTH = 128;

    public void addTo(Methods methods) {
        methods.add(CreateSnapshotRequest.parser(), this::create);
        methods.addAction(DeleteSnapshotRequest.parser(), this::delete);
        methods.add(ListSnapshotsRequest.parser(), this::list);
        methods.add(GetSnapshotRequest.parser(), this::get);
    }

    private CreateSnapshotResponse create(CreateSnapshotRequest wanted) {
        String volume = Requests.required(wanted.getSourceVolumeId(), "source_volume_id");
        String name = Names.ofSnapshot(Requests.required(wanted.getName(), "name"));
        Requests.known(wanted.getParametersMap().keySet(), Set.of());
        List<NamedSnapshot> taken = takeOnce(name, Set.of(volume));
        return CreateSnapshotResponse.newBuilder().setSnapshot(taken.getFirst().message()).build();
    }

    /**
     * Takes the snapshots of these volumes unless they exist, and returns them.
     *
     * @throws CallFailure {@code ALREADY_EXISTS} if only other volumes have snapshots with this
     *     name; {@code ABORTED} while the request of an interrupted call is still in progress
     */
    List<NamedSnapshot> takeOnce(String name, Set<String> volumes) {
        try (var _ = locks.lock("@" + name)) {
            List<NamedSnapshot> found = NamedSnapshot.named(cluster, name);
            if (found.isEmpty()) {
                // The request of an interrupted call may have been applied just now.
                StorageException.ignoring(
                        ErrorCode.ALREADY_EXISTS,
                        () ->
                                cluster.take(
                                        volumes.stream()
                                                .map(volume -> new SnapshotName(volume, name))
                                                .toList()));
                found = NamedSnapshot.named(cluster, name);
            }
            return checked(name, volumes, found);
        }
    }

    private static List<NamedSnapshot> checked(
            String name, Set<String> volumes, List<NamedSnapshot> found) {
        List<NamedSnapshot> own =
                found.stream().filter(each -> volumes.contains(each.volume())).toList();
        if (!found.isEmpty()
                && (own.size() < volumes.size()
                        || (Names.isOfGroup(name) && own.size() < found.size()))) {
            throw new CallFailure(
                    Status.ALREADY_EXISTS,
                    "snapshot '%s' already exists for other volumes: %s"
                            .formatted(
                                    name,
                                    found.stream()
                                            .map(NamedSnapshot::volume)
                                            .collect(Collectors.joining(", "))));
        }
        if (own.isEmpty() || !own.stream().allMatch(each -> each.row().taken())) {
            throw new CallFailure(
                    Status.ABORTED, "snapshot '%s' is not taken yet; try again".formatted(name));
        }
        return own;
    }

    private GetSnapshotResponse get(GetSnapshotRequest which) {
        SnapshotName name = Names.snapshot(Requests.required(which.getSnapshotId(), "snapshot_id"));
        return GetSnapshotResponse.newBuilder()
                .setSnapshot(NamedSnapshot.taken(cluster, name).message())
                .build();
    }

    private void delete(DeleteSnapshotRequest which) {
        String id = Requests.required(which.getSnapshotId(), "snapshot_id");
        SnapshotName.of(id)
                .ifPresent(name -> {
                    if (Names.isOfGroup(name.snapshot())
                            && NamedSnapshot.find(cluster, name).isPresent()) {
                        throw Requests.invalid(
                                "snapshot '%s' is part of a group snapshot; delete the group"
                                        .formatted(id));
                    }
                    cluster.delete(name);
                });
    }

    private ListSnapshotsResponse list(ListSnapshotsRequest request) {
        List<NamedSnapshot> candidates =
                request.getSnapshotId().isEmpty()
                        ? NamedSnapshot.ofVolume(cluster, request.getSourceVolumeId())
                        : SnapshotName.of(request.getSnapshotId())
                                .flatMap(name -> NamedSnapshot.find(cluster, name))
                                .stream()
                                .toList();
        List<NamedSnapshot> wanted =
                candidates.stream()
                        .filter(each ->
                                request.getSourceVolumeId().isEmpty()
                                        || request.getSourceVolumeId().equals(each.volume()))
                        .filter(each -> each.row().taken() && !Names.isOfSource(each.row().name()))
                        .filter(each -> each.id().length() <= MAX_ID_LENGTH)
                        .sorted(Comparator.comparingLong(each -> each.row().id().value()))
                        .toList();
        return page(wanted, request.getMaxEntries(), request.getStartingToken());
    }

    /**
     * Snapshot ids are never reused, so concurrent inserts and deletes do not move other snapshots
     * between pages.
     *
     * @param maxEntries 0 for no limit
     * @param token the id at which the page starts; empty for the first page
     */
    private static ListSnapshotsResponse page(
            List<NamedSnapshot> sorted, int maxEntries, String token) {
        if (maxEntries < 0) {
            throw Requests.invalid("'max_entries' must not be negative");
        }
        long first = token.isEmpty() ? 0 : place(token);
        var response = ListSnapshotsResponse.newBuilder();
        for (NamedSnapshot each : sorted) {
            long id = each.row().id().value();
            if (maxEntries > 0 && response.getEntriesCount() == maxEntries) {
                return response.setNextToken(Long.toString(id)).build();
            } else if (id >= first) {
                response.addEntriesBuilder().setSnapshot(each.message());
            }
        }
        return response.build();
    }

    private static long place(String token) {
        try {
            return Long.parseLong(token);
        } catch (NumberFormatException e) {
            throw new CallFailure(Status.ABORTED, "invalid 'starting_token'; restart the listing");
        }
    }
}
