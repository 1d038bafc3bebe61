package io.ashlar.ops.replication;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.SystemLabel;
import io.ashlar.metadata.model.VolumeSettings;
import io.ashlar.metadata.model.replication.ReplicationPoint;
import io.ashlar.metadata.model.replication.ReplicationView;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.volume.VolumeCreation;
import io.ashlar.ops.volume.VolumeDeletion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Clones all volumes of one point, while replication continues. */
public final class ReplicaDrill {

    /**
     * Has the request's id and the point, so that a repetition completes the same set of clones.
     */
    private static final String LABEL = SystemLabel.REPLICATION_TEST.key();

    /** The clones of a point. */
    public record DrillClones(String point, List<String> clones) implements Report {
        @Override
        public String text() {
            return "cloned " + point + " to " + String.join(", ", clones);
        }
    }

    private ReplicaDrill() {}

    /**
     * Creates a clone of each volume, with this suffix to its name. A failure deletes those that
     * were created.
     */
    public static DrillClones run(
            MetadataClient metadata,
            String name,
            Optional<String> wanted,
            String suffix,
            UUID request) {
        ReplicationGroups groups = new ReplicationGroups(metadata);
        ReplicationView group = groups.get(name).view();
        List<String> points = group.state().points().stream().map(ReplicationPoint::name).toList();
        String point =
                pointOf(metadata, group.members().getFirst().name() + suffix, request)
                        .or(() ->
                                points.reversed().stream()
                                        .filter(each -> wanted.orElse(each).equals(each))
                                        .findFirst())
                        .orElseThrow(() ->
                                new StorageException(
                                        ErrorCode.NOT_FOUND,
                                        points.isEmpty()
                                                ? "group '%s' has no points: it is not a replica, or its first transfer has not ended"
                                                        .formatted(name)
                                                : "the points of group '%s' are %s"
                                                        .formatted(
                                                                name, String.join(", ", points))));
        int volumes =
                group.state().points().stream()
                        .filter(each -> each.name().equals(point))
                        .findAny()
                        .map(each -> groups.volumesOf(group.row(), each))
                        .orElse(group.members().size());
        List<ReplicationView.Member> members = group.members().subList(0, volumes);
        List<String> clones = members.stream().map(member -> member.name() + suffix).toList();
        try {
            for (ReplicationView.Member member : members) {
                if (pointOf(metadata, member.name() + suffix, request).isEmpty()) {
                    new VolumeCreation(
                                    metadata,
                                    VolumeSettings.NONE,
                                    Map.of(LABEL, request + "/" + point))
                            .createClone(
                                    new SnapshotName(member.name(), point),
                                    member.name() + suffix,
                                    0,
                                    metadata.volume(member.name()).volume().policy());
                }
            }
        } catch (StorageException e) {
            // A concurrent repetition may have created all of them.
            List<String> own =
                    clones.stream()
                            .filter(clone -> pointOf(metadata, clone, request).isPresent())
                            .toList();
            if (!own.equals(clones)) {
                own.forEach(clone ->
                        VolumeDeletion.discard(metadata, new Command.DeleteVolume(clone, false)));
                throw e;
            }
        }
        return new DrillClones(point, clones);
    }

    private static Optional<String> pointOf(MetadataClient metadata, String clone, UUID request) {
        return metadata.findVolume(clone)
                .map(row -> row.labels().get(LABEL))
                .filter(label -> label.startsWith(request + "/"))
                .map(label -> label.substring(label.indexOf('/') + 1));
    }
}
