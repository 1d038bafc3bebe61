package io.ashlar.metadata.catalog;

import io.ashlar.common.crypt.MasterId;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Notice;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.table.TablesView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What all servers have to ask for, found in one pass over what is unsettled.
 *
 * @param called those that have volumes to look after
 * @param serversSince the index of the log at which these rows of servers were first seen
 * @param ended how many mirrors and snapshots have
 */
public record Agenda(Set<ServerId> called, List<ServerRow> servers, long serversSince, long ended) {

    /** All that an agenda follows from: while this stays the same, so does the agenda. */
    public record Basis(
            long appliedIndex, Set<ServerId> cutOff, Map<ServerId, Set<MasterId>> keys) {
        /** Of tables that hold the log up to an index. */
        public static Basis of(long appliedIndex, Observed observed) {
            Map<ServerId, Set<MasterId>> keys = new HashMap<>();
            observed.reports().forEach((server, report) -> keys.put(server, report.masterKeys()));
            return new Basis(appliedIndex, observed.cutOff(), keys);
        }
    }

    /** Of tables that hold the log at least up to an index. */
    public static Agenda of(
            TablesView tables, Observed observed, long appliedIndex, Optional<Agenda> before) {
        List<ServerRow> servers = tables.servers().rows();
        long since =
                before.map(last ->
                                last.servers.equals(servers)
                                        ? last.serversSince
                                        : Math.max(appliedIndex, last.serversSince + 1))
                        .orElse(appliedIndex);
        return new Agenda(
                Neglect.called(tables, observed),
                servers,
                since,
                tables.tally().mirrorsGone() + tables.cluster().snapshotsEnded());
    }

    /** What one server is told. */
    public Notice notice(ServerId server) {
        return new Notice(called.contains(server), serversSince, ended);
    }
}
