package io.ashlar.ops.health;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.api.SnapshotPages;
import io.ashlar.metadata.api.VolumeSelection;
import io.ashlar.metadata.model.BackupRow;
import io.ashlar.metadata.model.DrillRow;
import io.ashlar.metadata.model.JobRow;
import io.ashlar.metadata.model.MissingData;
import io.ashlar.metadata.model.VerificationRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.backup.StoreVerifications;
import io.ashlar.ops.replication.ReplicationGroups;
import io.ashlar.ops.replication.ReplicationReport;
import io.ashlar.ops.report.Count;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextForm;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.report.Times;
import io.ashlar.ops.volume.LastBackup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How well each volume is protected, the worst first.
 *
 * @param atRisk the number of volumes that have a risk, listed or not
 */
public record SafetyReport(
        String headline, long volumes, long atRisk, List<SafetyReport.VolumeSafety> worstFirst)
        implements Report {

    /** What endangers a volume's data, the worst first. */
    private enum Risk {
        UNAVAILABLE("no copy is usable"),
        DATA_MISSING("part of its data is missing"),
        BACKUP_DAMAGED("backups are or may be damaged"),
        ONE_COPY("only one copy is usable"),
        NO_BACKUP("no recent backup is recorded"),
        BACKUP_FAILING("its last backup run has failed"),
        DRILL_FAILED("its last restore drill has failed"),
        DEGRADED("a copy is missing"),
        REPLICA_BEHIND("its replication is not up to date"),
        UNVERIFIED("the verification of its backups is overdue");

        private final String text;

        Risk(String text) {
            this.text = text;
        }
    }

    /** The protection of one volume. */
    public record VolumeSafety(
            String volume,
            @JsonPropertyDescription("What endangers its data, the worst first.")
                    List<String> risks,
            @JsonPropertyDescription("The usable mirrors of its weakest extent.") int copies,
            int mirrors,
            @TextForm(time = true) Optional<String> lastSnapshot,
            @TextForm(time = true) Optional<String> lastBackup,
            @JsonPropertyDescription(
                            "When the last complete verification of the backup's store began, if that was after the backup.")
                    @TextForm(time = true)
                    Optional<String> lastVerified,
            Optional<Long> replicaLagSeconds) {}

    private record Ranked(int rank, VolumeSafety volume) {}

    /** Examines all volumes, and lists at most {@code limit} of them. */
    public static SafetyReport ask(MetadataClient metadata, int limit) {
        Examination cluster = new Examination(metadata);
        List<Ranked> all = new ArrayList<>();
        metadata.volumePages()
                .each(
                        true,
                        VolumeSelection.ALL,
                        page -> {
                            all.addAll(cluster.examine(page));
                            return true;
                        });
        List<VolumeSafety> sorted =
                all.stream()
                        .sorted(Comparator.comparingInt(Ranked::rank))
                        .map(Ranked::volume)
                        .toList();
        long atRisk = sorted.stream().filter(one -> !one.risks.isEmpty()).count();
        return new SafetyReport(
                headline(sorted, atRisk),
                sorted.size(),
                atRisk,
                sorted.stream().limit(limit).toList());
    }

    private static String headline(List<VolumeSafety> sorted, long atRisk) {
        if (atRisk == 0) {
            return sorted.isEmpty() ? "there are no volumes" : "no volume is known to be at risk";
        }
        return "%s at risk; %s: %s"
                .formatted(
                        Count.of(atRisk, "volume"),
                        sorted.getFirst().volume,
                        sorted.getFirst().risks.getFirst());
    }

    /** What is read once for all volumes. */
    private static final class Examination {
        private final MetadataClient metadata;
        private final Answer.NamedStores stores;
        private final Set<Long> failedDrills;
        private final Map<VolumeId, Long> snapshots = new HashMap<>();
        private final Map<String, ReplicationReport> replications = new HashMap<>();

        Examination(MetadataClient metadata) {
            this.metadata = metadata;
            stores = new StoreVerifications(metadata).list();
            failedDrills =
                    metadata
                            .ask(new Query.ListDrills(List.of()), Answer.Drills.class)
                            .drills()
                            .stream()
                            .filter(row -> row.state().failures() > 0)
                            .map(DrillRow::job)
                            .collect(Collectors.toSet());
            new SnapshotPages(query -> metadata.ask(query, Answer.Snapshots.class))
                    .all().stream()
                            .filter(row -> row.taken() && !row.deleted())
                            .forEach(row ->
                                    snapshots.merge(row.volume(), row.atMillis(), Math::max));
            for (ReplicationReport group :
                    ReplicationReport.Listing.of(new ReplicationGroups(metadata).all())
                            .replications()) {
                group.volumes().forEach(name -> replications.put(name, group));
            }
        }

        List<Ranked> examine(Answer.Volumes page) {
            Answer.Jobs recorded =
                    metadata.ask(
                            new Query.ListJobs(page.volumes().stream().map(VolumeRow::id).toList()),
                            Answer.Jobs.class);
            Map<VolumeId, BackupRow> backups =
                    recorded.backups().stream()
                            .collect(Collectors.toMap(BackupRow::volume, row -> row));
            Map<VolumeId, List<JobRow>> schedules = new HashMap<>();
            recorded.jobs()
                    .forEach(job ->
                            job.volumes()
                                    .forEach(id ->
                                            schedules
                                                    .computeIfAbsent(id, _ -> new ArrayList<>())
                                                    .add(job)));
            List<Ranked> found = new ArrayList<>();
            for (VolumeRow volume : page.volumes()) {
                found.add(
                        examine(
                                volume,
                                page.healthOf(found.size()).orElseThrow().reachable(),
                                Optional.ofNullable(backups.get(volume.id())),
                                schedules.getOrDefault(volume.id(), List.of()),
                                LastBackup.now(recorded)));
            }
            return found;
        }

        private Ranked examine(
                VolumeRow volume,
                int copies,
                Optional<BackupRow> backup,
                List<JobRow> schedules,
                long now) {
            int mirrors = volume.policy().mirrors();
            Optional<VerificationRow> store =
                    backup.map(last -> StoreVerifications.at(stores, last.store()));
            Optional<ReplicationReport> group =
                    Optional.ofNullable(replications.get(volume.name()));
            boolean needsBackup =
                    BackupRow.isNeededBy(volume)
                            && group.stream().allMatch(one -> one.role().equals("primary"));
            List<Risk> risks =
                    Stream.of(Risk.values())
                            .filter(risk ->
                                    switch (risk) {
                                        case UNAVAILABLE -> copies == 0;
                                        case DATA_MISSING ->
                                                MissingData.describe(volume).isPresent();
                                        case BACKUP_DAMAGED ->
                                                store.filter(VerificationRow::moreDamage)
                                                                .isPresent()
                                                        || stores.verifications().stream()
                                                                .anyMatch(row ->
                                                                        row.damageOf(volume.name())
                                                                                .isPresent());
                                        case ONE_COPY -> copies == 1;
                                        case NO_BACKUP ->
                                                needsBackup
                                                        && backup.filter(last ->
                                                                        last.isRecent(
                                                                                now,
                                                                                () -> schedules))
                                                                .isEmpty();
                                        case BACKUP_FAILING ->
                                                schedules.stream()
                                                        .anyMatch(job ->
                                                                job.state().failures() > 0
                                                                        || job.overdue(now));
                                        case DRILL_FAILED ->
                                                schedules.stream()
                                                        .anyMatch(job ->
                                                                failedDrills.contains(job.id()));
                                        case DEGRADED -> copies > 1 && copies < mirrors;
                                        case REPLICA_BEHIND ->
                                                group.filter(one -> !one.state().equals("ok"))
                                                        .isPresent();
                                        case UNVERIFIED ->
                                                store.filter(row -> row.isOverdue(now)).isPresent();
                                    })
                            .toList();
            return new Ranked(
                    risks.isEmpty()
                            ? Risk.values().length
                            : List.of(Risk.values()).indexOf(risks.getFirst()),
                    new VolumeSafety(
                            volume.name(),
                            risks.stream().map(risk -> risk.text).toList(),
                            copies,
                            mirrors,
                            Optional.ofNullable(snapshots.get(volume.id())).map(Times::utc),
                            backup.map(last -> Times.utc(last.atMillis())),
                            store.map(VerificationRow::verifiedMillis)
                                    .filter(began -> began > backup.orElseThrow().atMillis())
                                    .map(Times::utc),
                            group.flatMap(ReplicationReport::lagSeconds)));
        }
    }

    @Override
    public String text() {
        TextTable table =
                new TextTable("VOLUME", "COPIES", "SNAPSHOT", "BACKUP", "VERIFIED", "LAG", "RISKS");
        for (VolumeSafety one : worstFirst) {
            table.row(
                    one.volume,
                    one.copies + " of " + one.mirrors,
                    one.lastSnapshot.orElse("-"),
                    one.lastBackup.orElse("-"),
                    one.lastVerified.orElse("-"),
                    one.replicaLagSeconds.map(seconds -> seconds + " s").orElse("-"),
                    String.join("; ", one.risks));
        }
        long more = volumes - worstFirst.size();
        return headline
                + (worstFirst.isEmpty() ? "" : "\n" + table)
                + (more == 0 ? "" : "\nand " + more + " more");
    }
}
