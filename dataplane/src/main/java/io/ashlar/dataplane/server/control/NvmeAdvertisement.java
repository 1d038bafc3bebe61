package io.ashlar.dataplane.server.control;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.StorageException;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.Command;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.model.Holder;
import io.ashlar.metadata.model.NvmePort;
import io.ashlar.metadata.model.ServerRow;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the NVMe address in this server's row equal to the configured one. It is set at the start,
 * and again if the server was removed or the tables were replaced. A server that has never listened
 * for NVMe sends nothing. One thread calls {@link #run}.
 */
public final class NvmeAdvertisement {

    private static final Logger LOG = LoggerFactory.getLogger(NvmeAdvertisement.class);

    private final MetadataClient client;
    private final Holder self;
    private final Supplier<List<ServerRow>> servers;
    private volatile Optional<NvmePort> port = Optional.empty();
    private boolean pending;

    /** Creates an instance. {@code servers} returns the servers table as last read. */
    public NvmeAdvertisement(
            MetadataClient client, Holder self, Supplier<List<ServerRow>> servers) {
        this.client = client;
        this.self = self;
        this.servers = servers;
    }

    /** Returns the port in this server's row. Thread-safe. */
    public Optional<NvmePort> port() {
        return port;
    }

    /** Whether the last run failed, so that it should be repeated. */
    public boolean pending() {
        return pending;
    }

    /** Records the address, or that there is none, unless the server's row already says so. */
    public void run(Optional<HostPort> address) {
        // The table may be older than the last answer, so only an answer takes the port away.
        Optional<NvmePort> recorded = ownPort(servers.get());
        if (recorded.map(NvmePort::address).equals(address)) {
            port = recorded;
            pending = false;
            return;
        }
        try {
            Answer _ = client.submit(new Command.AdvertiseNvme(self, address), Answer.class);
            port = ownPort(client.listServers().servers());
            pending = false;
        } catch (StorageException e) {
            if (!pending) {
                LOG.warn(
                        "the NVMe address is not recorded yet, and will be sent again: {}",
                        e.getMessage());
            }
            pending = true;
        }
    }

    private Optional<NvmePort> ownPort(List<ServerRow> rows) {
        return rows.stream()
                .filter(row -> row.id().equals(self.server()))
                .findFirst()
                .flatMap(ServerRow::nvme);
    }
}
