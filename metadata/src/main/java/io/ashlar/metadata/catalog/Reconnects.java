package io.ashlar.metadata.catalog;

import io.ashlar.common.id.ServerId;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.catalog.rules.Views;
import io.ashlar.metadata.model.ServerReport;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Tracks requests that a volume's clients reconnect. The leader passes each request to all servers
 * in their heartbeat answers, because a client may be connected to any server. The caller polls for
 * the servers that are still pending.
 *
 * <p>Requests are kept only in the leader's memory, as in {@link Handovers}. A new leader learns of
 * one when the caller repeats it. Not thread-safe. Times are nanoseconds of a monotonic clock.
 */
public final class Reconnects {

    /** A request expires this long after it was last repeated. */
    private static final long REQUEST_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    /** Every heartbeat answer carries all requests, and API tokens can add them. */
    static final int MAX_REQUESTS = 1024;

    private record Request(VolumeId volume, long at) {}

    private final SequencedMap<Long, Request> wanted = new LinkedHashMap<>();

    /** Answers with the live servers whose reports do not confirm the request yet. */
    static Answer plan(
            TablesView tables, Map<ServerId, ServerReport> reports, Query.WantReconnect query) {
        VolumeId volume = Views.namedOrRetained(tables, query.volume()).id();
        List<ServerId> awaited =
                Views.liveServers(tables).stream()
                        .filter(server ->
                                !reports.getOrDefault(server, ServerReport.NONE)
                                        .reconnected()
                                        .contains(query.number()))
                        .toList();
        return new Answer.Reconnect(volume, query.number(), awaited);
    }

    /** Records or renews a request. At the limit, the oldest is dropped until it is repeated. */
    public void want(Answer.Reconnect reconnect, long now) {
        wanted.putLast(reconnect.number(), new Request(reconnect.volume(), now));
        if (wanted.size() > MAX_REQUESTS) {
            wanted.pollFirstEntry();
        }
    }

    /** Returns the unexpired requests, which go to every server. */
    public List<Answer.Reconnect> current(long now) {
        wanted.values().removeIf(w -> now - w.at() > REQUEST_TIMEOUT_NANOS);
        return wanted.entrySet().stream()
                .map(w -> new Answer.Reconnect(w.getValue().volume(), w.getKey(), List.of()))
                .toList();
    }
}
