package io.ashlar.ops.replication;

import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.ops.action.ClusterAccess;
import java.util.Optional;
import java.util.function.Function;

/** Sends all requests through one open client. */
public record SharedClient(MetadataClient client, Optional<TlsFiles> tls) implements ClusterAccess {
    @Override
    public <R> R withClient(Function<MetadataClient, R> work) {
        return work.apply(client);
    }
}
