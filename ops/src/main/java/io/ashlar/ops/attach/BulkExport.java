package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The volume or snapshot that a {@link BulkClient} connects to.
 *
 * @param servers the servers that may serve it, in order of preference
 * @param confirm runs after each connect; throws if the name now refers to another volume or
 *     snapshot
 * @param patience the timeout after which a server that sends no replies counts as failed
 */
public record BulkExport(
        List<HostPort> servers,
        String name,
        Optional<TlsFiles> tls,
        Runnable confirm,
        Duration patience) {

    /**
     * The default timeout. It is longer than a server holds a client's requests while it cannot
     * reach the volume.
     */
    public static final Duration PATIENCE = Duration.ofSeconds(30);
}
