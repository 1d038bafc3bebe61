package io.ashlar.ops.snapshot;

import static io.ashlar.common.error.StorageException.invalid;

import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.SnapshotName;
import io.ashlar.dataplane.volume.SnapshotMark;
import io.ashlar.metadata.model.SnapshotRow;
import io.ashlar.ops.backup.store.SnapshotSource;
import io.ashlar.ops.cluster.ClusterAccess;
import java.util.Optional;
import java.util.function.Consumer;

/** Lists the ranges that changed between two snapshots of a volume, without reading their data. */
public record SnapshotDiff(ClusterAccess cluster) {

    /**
     * Compares two snapshots.
     *
     * @param from the earlier snapshot, as {@code VOLUME@NAME} or as a mark from {@code ashlar
     *     snapshot mark}
     * @param to the later snapshot, as {@code VOLUME@NAME}; {@code VOLUME} alone or an empty value
     *     selects the newest snapshot
     * @param use receives the report, whose ranges can be read only during that call
     */
    public void run(String from, Optional<String> to, Consumer<SnapshotDiffReport> use) {
        Optional<SnapshotName> earlier = SnapshotName.of(from);
        String later =
                to.or(() -> earlier.map(SnapshotName::volume))
                        .orElseThrow(() ->
                                invalid("name the snapshot to compare a mark with: VOLUME@NAME"));
        SnapshotSource source = new VolumeExports(cluster).source(later);
        Optional<SnapshotRow> named =
                SnapshotMark.isMeant(from) ? Optional.empty() : Optional.of(earlier(from, source));
        SnapshotMark since = named.map(SnapshotMark::of).orElseGet(() -> mark(from));
        checkOrder(from, since, source);
        try (SpooledRuns runs = new SpooledRuns()) {
            source.changes(
                    since,
                    named.orElse(source.snapshot()).sizeBytes(), // a mark has no size
                    0,
                    run ->
                            runs.add(
                                    new SnapshotDiffReport.Run(
                                            run.offset(), run.length(), !run.data())));
            use.accept(
                    new SnapshotDiffReport(
                            from,
                            source.name(),
                            source.snapshot().sizeBytes(),
                            runs.stream().mapToLong(SnapshotDiffReport.Run::length).sum(),
                            SnapshotMark.of(source.snapshot()).in(cluster.clusterId()),
                            runs));
        }
    }

    /**
     * Finds the snapshot that {@code later} is to be compared with.
     *
     * @throws StorageException {@code INVALID} unless it is of the same volume, and not newer
     */
    public SnapshotRow base(SnapshotName name, SnapshotSource later) {
        SnapshotRow row = earlier(name.toString(), later);
        checkOrder(name.toString(), SnapshotMark.of(row), later);
        return row;
    }

    private SnapshotMark mark(String text) {
        return SnapshotMark.parse(text, cluster.clusterId())
                .orElseThrow(() ->
                        invalid("'%s' is not a complete mark of this cluster".formatted(text)));
    }

    private SnapshotRow earlier(String name, SnapshotSource later) {
        SnapshotName parsed = VolumeExports.parseSnapshotName(name);
        if (!parsed.volume().equals(later.volume().volume().name())) {
            throw invalid("'" + name + "' and '" + later.name() + "' belong to different volumes");
        }
        return cluster.withAllPoints(VolumeExports.taken(later.volume(), parsed));
    }

    private static void checkOrder(String from, SnapshotMark since, SnapshotSource later) {
        if (!since.volume().equals(later.volume().volume().id())) {
            throw invalid("the mark belongs to another volume than '" + later.name() + "'");
        }
        SnapshotMark to = SnapshotMark.of(later.snapshot());
        for (int i = 0; i < to.places().size(); i++) {
            int extent = i;
            if (since.of(i)
                    .filter(place -> place.seq() > to.places().get(extent).seq())
                    .isPresent()) {
                throw invalid(
                        "'%s' is newer than '%s': name the earlier one first"
                                .formatted(from, later.name()));
            }
        }
    }
}
