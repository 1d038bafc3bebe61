package io.ashlar.metadata.catalog;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.ErrorCode;
import io.ashlar.common.id.ServerId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.ServerRow;
import io.ashlar.metadata.model.VolumeRow;
import io.ashlar.metadata.table.TablesView;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The leader's list of attached clients. It also admits the writers that have no publication, from
 * one machine at a time (protocol.md, "Owners"). Thread-safe; times are monotonic nanoseconds.
 */
final class ClientLedger {
    /** By then, the client's server has reported it. */
    private static final Duration UNTIL_REPORTED = Duration.ofSeconds(2);

    /** By then, the destination of a migration has connected. */
    private static final Duration UNTIL_MIGRATION = Duration.ofSeconds(30);

    private final Map<ServerId, Query.ReportClients> reports = new HashMap<>();

    /** The clients that count as attached until a certain time, whatever their servers report. */
    private final Map<AttachedClient, Long> admitted = new HashMap<>();

    synchronized void restart() {
        reports.clear();
        admitted.clear();
    }

    synchronized void add(Query.ReportClients report) {
        reports.put(report.server(), report);
    }

    synchronized void poll(long now) {
        admitted.values().removeIf(until -> until - now <= 0);
    }

    /** Returns a server's clients, unless its present process has not reported yet. */
    synchronized Optional<List<AttachedClient>> of(ServerRow server) {
        Optional<List<AttachedClient>> reported = reported(server);
        return admitted.isEmpty() ? reported : reported.map(_ -> known(server).distinct().toList());
    }

    private Optional<List<AttachedClient>> reported(ServerRow server) {
        return Optional.ofNullable(reports.get(server.id()))
                .filter(report -> report.nonce() == server.nonce())
                .map(Query.ReportClients::clients);
    }

    private Stream<AttachedClient> known(ServerRow server) {
        return Stream.concat(
                reported(server).orElse(List.of()).stream(),
                admitted.keySet().stream().filter(one -> one.server().equals(server.id())));
    }

    synchronized Answer admit(TablesView tables, Query.AdmitClient query, long now) {
        poll(now);
        AttachedClient client = query.client();
        Optional<VolumeRow> exclusive =
                tables.volumes().get(client.volume()).filter(volume -> !volume.isShared());
        List<AttachedClient> writers =
                tables.servers().rows().stream()
                        .filter(ServerRow::alive)
                        .flatMap(this::known)
                        .filter(one -> one.volume().equals(client.volume()) && !one.readOnly())
                        .toList();
        String machine = machineOf(tables, client);
        if (exclusive.isPresent()
                && !query.migration()
                && !writers.isEmpty()
                && writers.stream().noneMatch(one -> machineOf(tables, one).equals(machine))) {
            return new Answer.Rejected(
                    ErrorCode.CONFLICT,
                    writers.getFirst().obstacle(exclusive.get().name())
                            + ", or label the volume access=shared");
        }
        admitted.put(
                client, now + (query.migration() ? UNTIL_MIGRATION : UNTIL_REPORTED).toNanos());
        return new Answer.Done();
    }

    private static String machineOf(TablesView tables, AttachedClient client) {
        return tables.servers()
                .get(client.server())
                .map(ServerRow::nbdAddress)
                .filter(address -> client.isLocal() && !address.isLoopback())
                .map(HostPort::host)
                .orElse(client.isLocal() ? "local" : client.client());
    }
}
