package io.ashlar.metadata.catalog.rules;

import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.RunnerRow;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.model.SourceRow;
import io.ashlar.metadata.model.SourceStatus;
import io.ashlar.metadata.model.SourceStatus.State;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.Schema;
import io.ashlar.metadata.table.TablesView;
import java.util.List;
import java.util.Optional;

/** Looks up the external sources of volumes, and decides what they prevent. */
public final class SourceRule {

    private SourceRule() {}

    /** Returns the source from which a volume still reads. */
    public static Optional<SourceRow> of(TablesView tables, VolumeId volume) {
        return tables.table(Schema.SOURCES).get(volume).filter(row -> isNeeded(tables, row));
    }

    /** Returns the sources that are being copied, or wait for a runner. */
    public static List<SourceRow> active(TablesView tables) {
        return tables.table(Schema.SOURCES).rows().stream()
                .filter(row -> isNeeded(tables, row) && !isPaused(tables, row.volume()))
                .toList();
    }

    /**
     * Whether a volume with a source is deleted, and can be undeleted. Until then no runner serves
     * the source, and no space is reserved for it.
     */
    public static boolean isPaused(TablesView tables, VolumeId volume) {
        return tables.volumes().has(volume, row -> row.recoverable() && row.hasSource());
    }

    /** Whether the source's volume exists, and has neither copied nor abandoned it. */
    public static boolean isNeeded(TablesView tables, SourceRow row) {
        return tables.volumes().get(row.volume()).filter(VolumeRow::hasSource).isPresent();
    }

    /**
     * Returns why a volume can have no snapshot, rewrite or replication now, if it has a source.
     */
    public static Optional<String> busy(TablesView tables, VolumeId volume) {
        return of(tables, volume)
                .map(row ->
                        "volume '%s' is still copying its data (%s): wait until that ends, see 'ashlar source list'"
                                .formatted(Views.name(tables, volume), describe(row)));
    }

    /** Describes a copy for the volume's users. It names no store or address. */
    public static String describe(SourceRow row) {
        return "%s, %s%% copied".formatted(row.description(), row.percent());
    }

    /** Returns the runner that has claimed a source, if its session has not ended. */
    public static Optional<RunnerRow> runner(TablesView tables, SourceRow row) {
        return row.claim().flatMap(claim -> tables.runners().get(claim.runner()));
    }

    /** Returns a source's state. */
    public static State state(TablesView tables, SourceRow row) {
        if (!isNeeded(tables, row)) {
            return State.ENDED;
        }
        if (runner(tables, row).isEmpty()) {
            return State.WAITING;
        }
        if (!row.progress().failure().isEmpty()) {
            return State.FAILING;
        }
        return row.progress().connected() ? State.COPYING : State.WAITING;
    }

    /**
     * Answers a query. The list of all sources omits the paused ones, which stops their runners.
     */
    public static Answer.Sources list(TablesView tables, Query.ListSources q) {
        return new Answer.Sources(
                q.volume()
                        .map(id -> tables.table(Schema.SOURCES).get(id).stream())
                        .orElseGet(() ->
                                tables.table(Schema.SOURCES).rows().stream()
                                        .filter(row -> !isPaused(tables, row.volume())))
                        .map(row -> status(tables, row))
                        .toList());
    }

    private static SourceStatus status(TablesView tables, SourceRow row) {
        Optional<VolumeRow> volume = tables.volumes().get(row.volume());
        return new SourceStatus(
                row,
                state(tables, row),
                volume.map(found -> Views.reference(tables, found)).orElse(""),
                volume.map(VolumeRow::extentBytes).orElse(0L),
                runner(tables, row).map(RunnerRow::name).orElse(""),
                volume.flatMap(found -> found.lease().holder())
                        .flatMap(holder -> tables.servers().get(holder.server()))
                        .filter(server -> server.state() == ServerState.ALIVE)
                        .map(ServerRow::nbdAddress),
                volume.map(found -> found.lease().epoch()).orElse(0L));
    }
}
