package io.ashlar.ops.report;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.id.ServerId;
import io.ashlar.common.time.Polling;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.ServerRow;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the NBD URIs that are shown to users.
 *
 * @param tlsRequired the NBD addresses of the servers that refuse clients without TLS
 */
public record NbdUris(Set<HostPort> tlsRequired) {

    public static final NbdUris PLAIN = new NbdUris(Set.of());

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(2);

    /**
     * Uses the servers' reports. A server that has not reported is assumed to be like the others.
     */
    public static NbdUris of(Answer.Servers cluster) {
        Map<ServerId, Boolean> reported = new HashMap<>();
        cluster.reports()
                .forEach((id, report) ->
                        report.load().nbd().ifPresent(nbd -> reported.put(id, nbd.tlsRequired())));
        boolean usual = reported.containsValue(true);
        return new NbdUris(
                cluster.servers().stream()
                        .filter(server -> reported.getOrDefault(server.id(), usual))
                        .map(ServerRow::nbdAddress)
                        .collect(Collectors.toSet()));
    }

    /**
     * Asks for the reports. It does not fail, because the caller's change has already succeeded.
     */
    public static NbdUris ask(MetadataClient metadata) {
        try {
            return of(awaitReport(metadata));
        } catch (StorageException e) {
            return PLAIN;
        }
    }

    /** Lists the servers. A new metadata leader has no reports, so this waits briefly for one. */
    public static Answer.Servers awaitReport(MetadataClient metadata) {
        return new Polling()
                .await(
                        REPORT_TIMEOUT,
                        metadata::serverDetails,
                        cluster ->
                                !cluster.reports().isEmpty()
                                        || cluster.servers().stream().noneMatch(ServerRow::alive));
    }

    public static String scheme(boolean tls) {
        return tls ? "nbds://" : "nbd://";
    }

    public String uri(HostPort server, String export) {
        return scheme(tlsRequired.contains(server)) + server + "/" + export;
    }
}
