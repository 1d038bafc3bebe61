package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ClusterId;
import io.ashlar.common.id.SnapshotId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.metadata.model.Utf8;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.metadata.model.replication.PointMarks;
import io.ashlar.metadata.model.replication.RemoteRow;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationRow;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.cluster.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads replication groups and their remotes from the metadata group. */
public record ReplicationGroups(MetadataClient metadata) {
    private static final int PAGE = 500;

    /** A group, with this cluster's id and the leader's clock. */
    public record Found(ReplicationView view, ClusterId cluster, long nowMillis) {
        public ReplicationRow row() {
            return view.row();
        }

        /** Whether this replica is in order, and its newest point came from the primary. */
        public boolean hasCaughtUp() {
            return report().state().equals("ok")
                    && row().state().transfer().isEmpty()
                    && row().state()
                            .newest()
                            .filter(point -> point.kind() != ReplicationPoint.Kind.DIVERGED)
                            .isPresent();
        }

        public ReplicationReport report() {
            return ReplicationReport.of(view, nowMillis);
        }
    }

    public Answer.Replications all() {
        List<ReplicationView> groups = new ArrayList<>();
        String after = "";
        while (true) {
            Answer.Replications page =
                    metadata.ask(
                            new Query.ListReplications("", after, PAGE), Answer.Replications.class);
            groups.addAll(page.groups());
            after = page.next();
            if (after.isEmpty()) {
                return new Answer.Replications(groups, "", page.cluster(), page.nowMillis());
            }
        }
    }

    public Optional<Found> find(String name) {
        Answer.Replications page =
                metadata.ask(new Query.ListReplications(name, "", 1), Answer.Replications.class);
        return page.groups().stream()
                .filter(view -> view.row().name().equals(name))
                .findAny()
                .map(view -> new Found(view, page.cluster(), page.nowMillis()));
    }

    public Found get(String name) {
        return find(name).orElseThrow(() -> notFound(name));
    }

    /**
     * Polls until a group meets a condition. Failed transfers are retried, so they do not end it.
     */
    public Found await(String name, Predicate<Found> condition, Wait wait) {
        while (true) {
            Found group = Answers.retryWhileUnavailable(() -> get(name));
            if (condition.test(group)) {
                return group;
            }
            String failure = group.row().status().failure();
            wait.pause(
                    "the transfer of group '%s'%s"
                            .formatted(
                                    name,
                                    failure.isEmpty() ? "" : " (last error: " + failure + ")"));
        }
    }

    static StorageException notFound(String name) {
        return new StorageException(
                ErrorCode.NOT_FOUND, "there is no replication group '" + name + "'");
    }

    public Optional<RemoteRow> remote(String name) {
        return metadata.ask(new Query.ListRemotes(), Answer.Remotes.class).rows().stream()
                .filter(row -> row.name().equals(name))
                .findAny();
    }

    SnapshotRow snapshot(VolumeView volume, SnapshotId id) {
        return volume.namedSnapshots().stream()
                .filter(row -> row.id().equals(id) && row.taken())
                .findAny()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.NOT_FOUND,
                                "snapshot %s of volume '%s' was deleted"
                                        .formatted(id, volume.volume().name())));
    }

    Answer.ComparedSettings settings(String name) {
        return metadata.ask(new Query.CompareSettings(name), Answer.ComparedSettings.class);
    }

    /** Returns how many of a group's volumes a point has. It lacks those that were added later. */
    int volumesOf(ReplicationRow row, ReplicationPoint point) {
        int count = row.volumes().size();
        while (count > row.initialVolumes()
                && row.state().points().contains(point)
                && metadata.volume(row.volumes().get(count - 1)).namedSnapshots().stream()
                        .map(SnapshotRow::id)
                        .noneMatch(point.snapshot(count - 1)::equals)) {
            count--;
        }
        return count;
    }

    PointMarks marks(Found group, ReplicationPoint point) {
        List<VolumeId> ids = group.row().volumes();
        List<SnapshotRow> snapshots =
                IntStream.range(0, volumesOf(group.row(), point))
                        .mapToObj(i -> snapshot(metadata.volume(ids.get(i)), point.snapshot(i)))
                        .map(metadata::withAllPoints)
                        .toList();
        return new PointMarks(
                point.id(),
                group.row().state().count(),
                snapshots.stream().map(row -> SnapshotMark.of(row).in(group.cluster())).toList(),
                snapshots.stream().map(SnapshotRow::sizeBytes).toList());
    }

    /** Parses a word of the protocol between clusters. */
    public static <E extends Enum<E>> E parse(Class<E> type, String word) {
        return Stream.of(type.getEnumConstants())
                .filter(each -> each.name().equalsIgnoreCase(word))
                .findAny()
                .orElseThrow(() ->
                        new StorageException(
                                ErrorCode.INVALID,
                                "'%s' is not one of %s"
                                        .formatted(
                                                Utf8.oneLine(word, 40),
                                                List.of(type.getEnumConstants()))));
    }
}
