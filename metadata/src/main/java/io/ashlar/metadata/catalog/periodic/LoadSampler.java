package io.ashlar.metadata.catalog.periodic;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.catalog.rules.HistoryRule;
import io.ashlar.metadata.catalog.rules.LeaderView;
import io.ashlar.metadata.catalog.rules.SpaceAccounts;
import io.ashlar.metadata.catalog.rules.VolumeSpace;
import io.ashlar.metadata.model.ClusterVersion;
import io.ashlar.metadata.model.HistoryPeriod;
import io.ashlar.metadata.model.HistoryRow;
import io.ashlar.metadata.model.LoadSum;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Adds up the servers' reports for one term of a leader, and records them after each interval of
 * {@link HistoryPeriod#DAY}. An interval of which it has seen less than half stays a gap. Not
 * thread-safe.
 */
public final class LoadSampler {

    private static final HistoryPeriod PERIOD = HistoryPeriod.DAY;
    private static final long SAMPLE_MILLIS = 1000;

    private Optional<Interval> current = Optional.empty();
    private Optional<HistoryRow> unrecorded = Optional.empty();

    /** Takes a sample if one is due, and returns the commands to propose now. */
    public List<Command> due(TablesView tables, LeaderView leader) {
        long now = leader.clockMillis();
        if (current.isPresent() && PERIOD.start(current.get().firstMillis) != PERIOD.start(now)) {
            unrecorded = current.get().row(tables);
            current = Optional.empty();
        }
        if (!leader.reports().isEmpty() && tables.version().isAtLeast(ClusterVersion.V0_4_0)) {
            Interval interval = current.orElseGet(() -> new Interval(now));
            current = Optional.of(interval);
            interval.sample(tables, leader.reports(), now);
        }
        unrecorded = unrecorded.filter(row -> !HistoryRule.isRecorded(tables, row));
        return unrecorded.<Command>map(Command.RecordLoad::new).stream().toList();
    }

    private static final class Interval {
        private final long firstMillis;
        private final Map<ServerId, LoadSum> servers = new HashMap<>();
        private final Map<String, LoadSum> volumes = new HashMap<>();
        private final Set<String> measured = new HashSet<>();
        private VolumeId nextIdle = new VolumeId(1);
        private long lastMillis;
        private int samples;
        private boolean truncated;

        Interval(long firstMillis) {
            this.firstMillis = firstMillis;
        }

        void sample(TablesView tables, Map<ServerId, ServerReport> reports, long now) {
            if (samples > 0 && now - lastMillis < SAMPLE_MILLIS) {
                return;
            }
            lastMillis = now;
            samples++;
            reports.forEach(this::add);
            if (measured.size() < HistoryRow.MAX_VOLUMES) {
                measureOne(tables, reports);
            }
        }

        private void add(ServerId server, ServerReport report) {
            LoadSum sum =
                    LoadSum.IDLE.with(
                            report.devices().stream()
                                    .map(device ->
                                            new LoadSum.Space(
                                                    device.usedBytes(), device.usableBytes()))
                                    .reduce(LoadSum.Space::plus));
            for (ServerReport.VolumeUse use : report.volumes()) {
                sum = sum.plus(LoadSum.of(use));
                volumes.merge(use.volume(), LoadSum.of(use), LoadSum::plus);
            }
            servers.merge(server, sum, LoadSum::plus);
            truncated |= report.volumes().size() >= ServerReport.MOST_VOLUMES;
        }

        /** Finds the data of the next volume, busy ones first. That reads all of its extents. */
        private void measureOne(TablesView tables, Map<ServerId, ServerReport> reports) {
            Optional<String> name =
                    busiestFirst()
                            .filter(each -> !measured.contains(each))
                            .findFirst()
                            .or(() -> nextIdle(tables));
            name.filter(measured::add)
                    .flatMap(tables.names()::get)
                    .map(id -> SpaceAccounts.of(tables, reports).volume(id))
                    .filter(VolumeSpace::known)
                    .ifPresent(volume -> {
                        LoadSum.Space space =
                                new LoadSum.Space(
                                        volume.data(true, _ -> false), volume.row().sizeBytes());
                        volumes.merge(
                                name.get(), LoadSum.IDLE.with(Optional.of(space)), LoadSum::plus);
                    });
        }

        private Optional<String> nextIdle(TablesView tables) {
            Optional<VolumeRow> next =
                    tables.volumes().page(nextIdle, new VolumeId(Long.MAX_VALUE), 1).stream()
                            .map(Map.Entry::getValue)
                            .findFirst();
            next.ifPresent(row -> nextIdle = new VolumeId(row.id().value() + 1));
            return next.filter(VolumeRow::live).map(VolumeRow::name);
        }

        private Stream<String> busiestFirst() {
            return volumes.entrySet().stream()
                    .sorted(Comparator.comparingLong(entry -> -entry.getValue().requests()))
                    .map(Map.Entry::getKey);
        }

        Optional<HistoryRow> row(TablesView tables) {
            if (lastMillis - firstMillis < PERIOD.intervalMillis() / 2) {
                return Optional.empty();
            }
            Map<VolumeId, LoadSum> byId = new HashMap<>();
            volumes.forEach((name, load) ->
                    tables.names().get(name).ifPresent(id -> byId.merge(id, load, LoadSum::plus)));
            return Optional.of(
                    new HistoryRow(PERIOD.start(firstMillis), samples, servers, byId, truncated));
        }
    }
}
