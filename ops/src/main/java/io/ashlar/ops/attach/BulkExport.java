package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.config.TlsFiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A volume or snapshot, as a {@link BulkClient} finds it.
 *
 * @param servers that may serve it, the best first
 * @param confirm run after each attachment; throws if the name has passed to something else
 * @param patience with a server that answers nothing, before it counts as gone
 */
public record BulkExport(
        List<HostPort> servers,
        String name,
        Optional<TlsFiles> tls,
        Runnable confirm,
        Duration patience) {

    /** Longer than a server keeps a client for which it finds no way. */
    public static final Duration PATIENCE = Duration.ofSeconds(30);
}
