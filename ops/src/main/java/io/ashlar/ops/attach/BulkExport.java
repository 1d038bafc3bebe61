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
 * @param confirm a check that runs after each connect, and throws if the NBD export name now refers
 *     to another volume or snapshot
 * @param timeout the time after which a server that sends no replies counts as failed
 */
public record BulkExport(
        List<HostPort> servers,
        String name,
        Optional<TlsFiles> tls,
        Runnable confirm,
        Duration timeout) {

    /**
     * The default timeout. It exceeds the time for which a server delays a client's requests while
     * the volume is unreachable.
     */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);
}
