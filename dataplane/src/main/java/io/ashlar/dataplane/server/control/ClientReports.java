package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.NodeNqn;
import io.ashlar.dataplane.nbd.AccessRules;
import io.ashlar.dataplane.nbd.NbdServer;
import io.ashlar.dataplane.nvme.ConnectedHost;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import io.ashlar.metadata.model.AttachedClient;
import io.ashlar.metadata.model.Holder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells the leader which clients have volumes attached through this server. It sends the whole list
 * when that changes, and periodically for a new leader. One thread calls it.
 */
public final class ClientReports {

    /** The delay between two polls of the connections. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final long REPEAT_NANOS = Duration.ofSeconds(10).toNanos();

    private final Holder self;
    private final MetadataClient metadata;
    private final Supplier<List<NbdServer.Attachment>> nbd;
    private final Supplier<List<ConnectedHost>> nvme;
    private Optional<Set<AttachedClient>> sent = Optional.empty();
    private long sentAt;

    public ClientReports(
            Holder self,
            MetadataClient metadata,
            Supplier<List<NbdServer.Attachment>> nbd,
            Supplier<List<ConnectedHost>> nvme) {
        this.self = self;
        this.metadata = metadata;
        this.nbd = nbd;
        this.nvme = nvme;
    }

    /**
     * Reports the clients, if that is due.
     *
     * @param now a monotonic time in nanoseconds
     */
    public void poll(long now) {
        Set<AttachedClient> clients =
                Stream.concat(
                                nbd.get().stream().map(one -> client(one)),
                                nvme.get().stream()
                                        .filter(host -> host.subsystem().snapshot().isEmpty())
                                        .map(this::client))
                        .collect(Collectors.toSet());
        if (!sent.equals(Optional.of(clients)) || now - sentAt >= REPEAT_NANOS) {
            var _ =
                    metadata.ask(
                            new Query.ReportClients(
                                    self.server(),
                                    self.nonce(),
                                    clients.stream()
                                            .limit(AttachedClient.MAX_PER_SERVER)
                                            .toList()));
            sent = Optional.of(clients);
            sentAt = now;
        }
    }

    private AttachedClient client(NbdServer.Attachment one) {
        return new AttachedClient(
                one.volume(),
                self.server(),
                "nbd",
                AccessRules.host(one.address()),
                one.readOnly());
    }

    private AttachedClient client(ConnectedHost host) {
        return new AttachedClient(
                host.subsystem().volume(),
                self.server(),
                "nvme",
                NodeNqn.withoutNumber(host.hostNqn()),
                /* readOnly= */ false);
    }
}
