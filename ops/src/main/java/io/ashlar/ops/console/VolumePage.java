package io.ashlar.ops.console;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.ops.api.resource.SearchPage;
import io.ashlar.ops.report.VolumeListReport;
import io.ashlar.ops.report.VolumesReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One page of the volumes that match a search.
 *
 * @param backups the time of the last good backup by volume id, in ms since 1970
 * @param total the number of volumes in the cluster
 * @param matching the number of volumes that match, on all pages
 * @param skipped the number of those on earlier pages
 * @param next the cursor for the next page, unless this is the last
 * @param atMillis when the volumes were read, in ms since 1970
 */
record VolumePage(
        List<VolumeListReport.Row> volumes,
        Map<Long, Long> backups,
        long total,
        long matching,
        long skipped,
        Optional<String> next,
        long atMillis) {

    static final int ROWS = 200;

    /** Reads all volumes, and holds no more than one answer of the group and this page. */
    static VolumePage read(MetadataClient metadata, VolumeSearch search) {
        long now = System.currentTimeMillis();
        SearchPage<VolumesReport.Volume> found =
                new SearchPage<>(search.words(), search.after(), ROWS);
        metadata.volumePages()
                .each(
                        true,
                        VolumeSelection.ALL,
                        page -> {
                            for (VolumesReport.Volume one : VolumesReport.of(page).volumes()) {
                                found.add(VolumeSearch.key(one), VolumeSearch.text(one), one);
                            }
                            return true;
                        });
        List<VolumesReport.Volume> volumes = found.items();
        return new VolumePage(
                VolumeListReport.rows(metadata, volumes),
                backups(metadata, volumes.stream().map(one -> new VolumeId(one.id())).toList()),
                found.total(),
                found.matching(),
                found.skipped(),
                found.next(),
                now);
    }

    /** Returns the time of the last good backup by volume id, in ms since 1970. */
    static Map<Long, Long> backups(MetadataClient metadata, List<VolumeId> ids) {
        if (ids.isEmpty()) {
            return Map.of();
        }
        return BackupSummary.jobs(metadata, ids).backups().stream()
                .collect(
                        Collectors.toMap(
                                row -> row.volume().value(), BackupRow::atMillis, Math::max));
    }
}
