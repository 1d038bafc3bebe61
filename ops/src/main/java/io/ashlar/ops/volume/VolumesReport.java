package io.ashlar.ops.volume;

import io.ashlar.common.config.ByteSize;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.ops.report.ClientReport;
import io.ashlar.ops.report.Report;
import io.ashlar.ops.report.TextTable;
import io.ashlar.ops.snapshot.SnapshotsReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A list of volumes, ordered by name.
 *
 * @param next the cursor for the next page, if the list may be incomplete
 */
public record VolumesReport(List<Volume> volumes, Optional<String> next) implements Report {

    /**
     * One volume.
     *
     * @param size the volume's size in bytes
     * @param mirrors the configured number of mirrors per extent
     * @param coordinator the server that holds the lease, if any
     * @param health "healthy"; "degraded" if an extent has too few usable mirrors; "unavailable" if
     *     clients cannot be served
     * @param mirrorsInSync the number of in-sync mirrors of the worst extent
     * @param mirrorsReachable the number of reachable in-sync mirrors of the worst extent
     * @param formerNames the earlier names under which NBD clients still reach it
     * @param rewrite describes its revert, restore or import, if one has not ended
     */
    public record Volume(
            String name,
            long id,
            long size,
            int extents,
            int mirrors,
            Optional<String> coordinator,
            long epoch,
            String health,
            Optional<Integer> mirrorsInSync,
            Optional<Integer> mirrorsReachable,
            Map<String, String> labels,
            List<String> formerNames,
            Optional<String> rewrite,
            ConditionReport condition,
            Optional<List<ClientReport>> clients,
            Optional<LastBackup> lastBackup) {

        /** Adds to the state of the mirrors what it does not show. */
        private String healthText() {
            return stateText() + condition.source().map(copy -> " (" + copy + ")").orElse("");
        }

        private String stateText() {
            String state = mirrorText();
            if (rewrite.isPresent()
                    || health.equals("unavailable")
                    || condition.causes().isEmpty()) {
                return state;
            }
            String note;
            if (List.of("replica", "no-primary").contains(condition.causes().getFirst())) {
                note = condition.causes().getFirst().replace('-', ' ');
            } else if (condition.causes().getFirst().equals("parent-damaged")) {
                note = "parent damaged";
            } else if (!condition.readable().equals("yes")) {
                note = condition.readable().equals("no") ? "read errors" : "I/O unknown";
            } else if (condition.writable().equals("no")) {
                note = condition.causes().contains("device-full") ? "no space" : "writes wait";
            } else {
                return state;
            }
            return state.equals("healthy") ? note : state + ", " + note;
        }

        private String mirrorText() {
            String state =
                    health.equals("degraded")
                            ? "degraded "
                                    + condition.usableMirrors().or(() -> mirrorsReachable).orElse(0)
                                    + "/"
                                    + mirrors
                            : health;
            if (rewrite.isEmpty()) {
                return state;
            }
            return health.equals("healthy") ? "rewriting" : state + ", rewriting";
        }
    }

    /** Builds the report for listed volumes, and asks for their conditions, clients and backups. */
    public static VolumesReport ask(MetadataClient metadata, Answer.Volumes listed) {
        Optional<String> next = Optional.of(listed.next()).filter(name -> !name.isEmpty());
        List<VolumeId> ids = listed.volumes().stream().map(VolumeRow::id).toList();
        if (ids.isEmpty()) {
            return new VolumesReport(List.of(), next);
        }
        Map<VolumeId, VolumeCondition> conditions = Conditions.of(metadata, ids);
        Function<VolumeId, Optional<List<ClientReport>>> clients = ClientReport.ask(metadata, ids);
        Map<VolumeId, LastBackup> backups =
                LastBackup.byVolume(metadata.ask(new Query.ListJobs(ids), Answer.Jobs.class));
        List<Volume> volumes = new ArrayList<>();
        for (VolumeRow row : listed.volumes()) {
            Optional<VolumeCondition> condition = Optional.ofNullable(conditions.get(row.id()));
            Optional<VolumeHealth> health =
                    condition
                            .map(VolumeCondition::counts)
                            .or(() -> listed.healthOf(volumes.size()));
            int mirrors = row.policy().mirrors();
            volumes.add(
                    new Volume(
                            row.name(),
                            row.id().value(),
                            row.sizeBytes(),
                            row.extents().size(),
                            mirrors,
                            row.lease().holder().map(Holder::server).map(Object::toString),
                            row.lease().epoch(),
                            health.map(known ->
                                            known.state(mirrors).name().toLowerCase(Locale.ROOT))
                                    .orElse("unknown"),
                            health.map(VolumeHealth::inSync),
                            health.map(VolumeHealth::reachable),
                            row.labels(),
                            row.formerNames(),
                            Optional.ofNullable(row.labels().get(RewriteRow.LABEL)),
                            ConditionReport.of(condition),
                            clients.apply(row.id()),
                            Optional.ofNullable(backups.get(row.id()))));
        }
        return new VolumesReport(volumes, next);
    }

    @Override
    public String text() {
        return new Listing().text(this);
    }

    /** Formats consecutive pages as one table. */
    public static final class Listing {

        private final TextTable table =
                new TextTable(
                        "NAME",
                        "ID",
                        "SIZE",
                        "EXTENTS",
                        "MIRRORS",
                        "CLIENT",
                        "BACKUP",
                        "COORDINATOR",
                        "EPOCH",
                        "HEALTH");

        /** Formats the next page. Only the first page has headings. */
        public String text(VolumesReport page) {
            for (Volume v : page.volumes) {
                table.row(
                        v.name,
                        v.id,
                        new ByteSize(v.size),
                        v.extents,
                        v.mirrors,
                        ClientReport.summary(v.clients),
                        v.lastBackup
                                .map(last -> SnapshotsReport.age(last.ageSeconds()) + " ago")
                                .orElse(""),
                        v.coordinator.orElse(""),
                        v.epoch,
                        v.healthText());
            }
            return table.take();
        }
    }
}
