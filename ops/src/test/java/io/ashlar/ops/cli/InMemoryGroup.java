package io.ashlar.ops.cli;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.raft.PeerSurvey;
import io.ashlar.ops.cli.session.Session;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Connects commands to a metadata group in the test's memory. Nothing listens at its addresses, so
 * a probe would fail any request that a busy machine delays.
 */
@FunctionalInterface
public interface InMemoryGroup extends Session.Connector {

    static InMemoryGroup of(MetadataClient group) {
        return (_, _) -> group;
    }

    @Override
    default MetadataClient connectFailingFast(
            List<HostPort> group, Optional<TlsFiles> tls, Supplier<PeerSurvey> survey) {
        return connect(group, tls);
    }
}
