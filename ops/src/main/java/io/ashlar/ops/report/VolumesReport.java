package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.ashlar.common.config.ByteSize;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.RewriteRow;
import io.ashlar.metadata.model.VolumeCondition;
import io.ashlar.metadata.model.VolumeHealth;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.model.VolumeState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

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
     *     clients cannot be served; "unknown" if the metadata group runs an older version
     * @param mirrorsInSync the number of in-sync mirrors of the worst extent
     * @param mirrorsReachable the number of reachable in-sync mirrors of the worst extent
     * @param formerNames the earlier names under which NBD clients still reach it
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
            List<String> formerNames) {

        /** Describes the volume's revert, restore or import, if one has not ended. */
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public Optional<String> rewrite() {
            return Optional.ofNullable(labels.get(RewriteRow.LABEL));
        }

        /** Returns a copy with the state and the counts of a condition. */
        Volume with(VolumeCondition condition) {
            return new Volume(
                    name,
                    id,
                    size,
                    extents,
                    mirrors,
                    coordinator,
                    epoch,
                    word(condition.counts().state(mirrors)),
                    Optional.of(condition.inSync()),
                    Optional.of(condition.reachable()),
                    labels,
                    formerNames);
        }

        String healthText(Optional<Integer> usable) {
            String mirrorState =
                    health.equals("degraded")
                            ? "degraded "
                                    + usable.or(() -> mirrorsReachable).orElse(0)
                                    + "/"
                                    + mirrors
                            : health;
            if (rewrite().isEmpty()) {
                return mirrorState;
            }
            return health.equals("healthy") ? "rewriting" : mirrorState + ", rewriting";
        }

        /** Creates a volume without labels or former names. */
        public Volume(
                String name,
                long id,
                long size,
                int extents,
                int mirrors,
                Optional<String> coordinator,
                long epoch,
                String health,
                Optional<Integer> mirrorsInSync,
                Optional<Integer> mirrorsReachable) {
            this(
                    name,
                    id,
                    size,
                    extents,
                    mirrors,
                    coordinator,
                    epoch,
                    health,
                    mirrorsInSync,
                    mirrorsReachable,
                    Map.of(),
                    List.of());
        }
    }

    /** Builds the report from the metadata group's answer. */
    public static VolumesReport of(Answer.Volumes answer) {
        List<Volume> volumes = new ArrayList<>();
        for (int i = 0; i < answer.volumes().size(); i++) {
            volumes.add(volume(answer.volumes().get(i), answer.healthOf(i)));
        }
        return new VolumesReport(
                List.copyOf(volumes), Optional.of(answer.next()).filter(name -> !name.isEmpty()));
    }

    private static String word(VolumeState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private static Volume volume(VolumeRow row, Optional<VolumeHealth> health) {
        return new Volume(
                row.name(),
                row.id().value(),
                row.sizeBytes(),
                row.extents().size(),
                row.policy().mirrors(),
                row.lease().holder().map(Holder::server).map(Object::toString),
                row.lease().epoch(),
                health.map(h -> word(h.state(row.policy().mirrors()))).orElse("unknown"),
                health.map(VolumeHealth::inSync),
                health.map(VolumeHealth::reachable),
                row.labels(),
                row.formerNames());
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
            page.volumes.forEach(
                    volume -> row(volume, "", "", volume.healthText(Optional.empty())));
            return table.take();
        }

        /** Formats the next page, with what the conditions add to the health. */
        public String text(VolumeListReport page) {
            page.volumes()
                    .forEach(row ->
                            row(
                                    row.volume(),
                                    ClientReport.summary(row.clients()),
                                    row.lastBackup()
                                            .map(last ->
                                                    SnapshotsReport.age(last.ageSeconds()) + " ago")
                                            .orElse(""),
                                    row.healthText()));
            return table.take();
        }

        private void row(Volume v, String client, String backup, String health) {
            table.row(
                    v.name,
                    v.id,
                    new ByteSize(v.size),
                    v.extents,
                    v.mirrors,
                    client,
                    backup,
                    v.coordinator.orElse(""),
                    v.epoch,
                    health);
        }
    }
}
