package io.ashlar.metadata.catalog;

import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.ServerState;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Volumes whose clients are to connect anew. The leader tells every server with the answers to its
 * heartbeats, and who asked hears from it which have yet to do it: a client may be connected
 * anywhere, whoever holds the lease. In the leader's memory only, as {@link Handovers}; a new
 * leader knows it when it is asked again. For one thread; time is passed in, as nanoseconds of any
 * monotonic clock.
 */
public final class Reconnects {

    /** Since it was last asked for. */
    private static final long REQUEST_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    private record Request(VolumeId volume, long at) {}

    private final Map<Long, Request> wanted = new HashMap<>();

    /** Nothing is wanted. */
    public Reconnects() {}

    /** Who has yet to do what is asked for; the reports say who has. */
    static Answer plan(
            TablesView tables, Map<ServerId, ServerReport> reports, Query.WantReconnect query) {
        Optional<VolumeId> volume = tables.names().get(query.volume());
        if (volume.isEmpty()) {
            return new Answer.Rejected(ErrorCode.NOT_FOUND, "no volume '" + query.volume() + "'");
        }
        List<ServerId> awaited =
                tables.servers().rows().stream()
                        .filter(row -> row.state() == ServerState.ALIVE)
                        .map(ServerRow::id)
                        .filter(server ->
                                !reports.getOrDefault(server, ServerReport.NONE)
                                        .reconnected()
                                        .contains(query.number()))
                        .toList();
        return new Answer.Reconnect(volume.get(), query.number(), awaited);
    }

    /** Servers are to be told for a while. */
    public void want(Answer.Reconnect reconnect, long now) {
        wanted.put(reconnect.number(), new Request(reconnect.volume(), now));
    }

    /** What to tell every server now. */
    public List<Answer.Reconnect> current(long now) {
        wanted.values().removeIf(w -> now - w.at() > REQUEST_TIMEOUT_NANOS);
        return wanted.entrySet().stream()
                .map(w -> new Answer.Reconnect(w.getValue().volume(), w.getKey(), List.of()))
                .toList();
    }
}
