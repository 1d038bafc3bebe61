package io.ashlar.ops.report;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.ashlar.common.id.VolumeId;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A client that has a volume attached. */
public record ClientReport(
        @JsonPropertyDescription(
                        "An NBD client's address, `SERVER (local)` on a server's unix socket, or an NVMe host's NQN.")
                String client,
        @JsonPropertyDescription("`nbd` or `nvme`.") String protocol,
        @JsonPropertyDescription("The servers to which it is connected.") List<String> servers) {

    /**
     * Asks the leader for the clients of some volumes.
     *
     * @return the clients of each volume; empty if it has none that is known, and some server has
     *     not reported
     */
    public static Function<VolumeId, Optional<List<ClientReport>>> ask(
            MetadataClient metadata, List<VolumeId> volumes) {
        Answer.Clients answer = metadata.ask(new Query.ListClients(volumes), Answer.Clients.class);
        Map<VolumeId, List<AttachedClient>> byVolume =
                answer.clients().stream().collect(Collectors.groupingBy(AttachedClient::volume));
        return volume ->
                answer.complete() || byVolume.containsKey(volume)
                        ? Optional.of(merge(byVolume.getOrDefault(volume, List.of())))
                        : Optional.empty();
    }

    /** Hides the NVMe hosts' NQNs and paths. An NQN is all that a host without a key must know. */
    public static List<ClientReport> withoutHostNames(List<ClientReport> clients) {
        return clients.stream()
                .map(one ->
                        one.protocol.equals("nvme")
                                ? new ClientReport("NVMe host", one.protocol, List.of())
                                : one)
                .toList();
    }

    private static List<ClientReport> merge(List<AttachedClient> connections) {
        return connections.stream()
                .collect(
                        Collectors.groupingBy(
                                one -> one.protocol() + name(one),
                                TreeMap::new,
                                Collectors.toList()))
                .values()
                .stream()
                .map(paths ->
                        new ClientReport(
                                name(paths.getFirst()),
                                paths.getFirst().protocol(),
                                paths.stream().map(path -> path.server().name()).sorted().toList()))
                .toList();
    }

    /** A loopback address and the unix socket mean another machine on each server. */
    private static String name(AttachedClient one) {
        return one.isLocal() ? one.server() + " (local)" : one.client();
    }

    /** Names the only client, or counts several, for a cell of a table. */
    public static String summary(Optional<List<ClientReport>> clients) {
        return clients.map(all ->
                        all.size() > 1
                                ? all.size() + " clients"
                                : all.isEmpty() ? "" : all.getFirst().shortName())
                .orElse("");
    }

    private String shortName() {
        return protocol.equals("nvme") ? client.substring(client.lastIndexOf(':') + 1) : client;
    }
}
