package io.ashlar.ops.volume.image;

import io.ashlar.common.config.HostPort;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.model.VolumeView;
import io.ashlar.ops.attach.Addresses;
import io.ashlar.ops.attach.NbdConnector;
import io.ashlar.ops.attach.ToolEndpoint;
import io.ashlar.ops.cluster.ClusterAccess;
import io.ashlar.ops.report.NbdUris;
import java.util.List;
import java.util.function.Function;

/** Gives qemu-img or fio access to a volume, over TLS if this process has a certificate. */
public final class ToolAccess {

    private final NbdUris uris;
    private final List<HostPort> servers;
    private final NbdConnector connector;

    /**
     * Looks up the volume's servers.
     *
     * @throws StorageException {@code UNAVAILABLE} if none is alive
     */
    public ToolAccess(ClusterAccess cluster, VolumeView view) {
        Answer.Servers all = NbdUris.awaitReport(cluster);
        uris = NbdUris.of(all);
        servers = Addresses.of(view, all.servers());
        connector = new NbdConnector(cluster::tls);
    }

    /** Returns the URI to show to the user. */
    public String shownUri(String export) {
        return uris.uri(servers.getFirst(), export);
    }

    /** Calls {@code tool} with the URI at which the program reaches an export of the volume. */
    public <T> T with(String export, Function<String, T> tool) {
        return ToolEndpoint.with(connector, servers, export, tool);
    }
}
