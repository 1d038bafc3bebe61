package io.ashlar.ops.console;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.ops.cluster.Answers;
import io.ashlar.ops.report.VolumeListReport;
import io.ashlar.ops.report.VolumesReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
        Selection found = new Selection(search);
        Answers.volumePages(metadata)
                .each(
                        true,
                        VolumeSelection.ALL,
                        page -> {
                            VolumesReport.of(page).volumes().forEach(found::add);
                            return true;
                        });
        List<VolumesReport.Volume> volumes = List.copyOf(found.first.values());
        boolean more = found.skipped + volumes.size() < found.matching;
        return new VolumePage(
                VolumeListReport.rows(metadata, volumes),
                backups(metadata, volumes),
                found.total,
                found.matching,
                found.skipped,
                more ? Optional.of(found.first.lastKey()) : Optional.empty(),
                now);
    }

    private static Map<Long, Long> backups(
            MetadataClient metadata, List<VolumesReport.Volume> volumes) {
        if (volumes.isEmpty()) {
            return Map.of();
        }
        List<VolumeId> ids = volumes.stream().map(volume -> new VolumeId(volume.id())).toList();
        return BackupSummary.jobs(metadata, ids).backups().stream()
                .collect(
                        Collectors.toMap(
                                row -> row.volume().value(), BackupRow::atMillis, Math::max));
    }

    private static final class Selection {
        private final VolumeSearch search;
        private final TreeMap<String, VolumesReport.Volume> first = new TreeMap<>();
        private long total;
        private long matching;
        private long skipped;

        Selection(VolumeSearch search) {
            this.search = search;
        }

        void add(VolumesReport.Volume volume) {
            total++;
            if (!search.matches(volume)) {
                return;
            }
            matching++;
            String key = VolumeSearch.key(volume);
            if (key.compareTo(search.after()) <= 0) {
                skipped++;
                return;
            }
            first.put(key, volume);
            if (first.size() > ROWS) {
                first.pollLastEntry();
            }
        }
    }
}
