package io.ashlar.ops.attach;

import io.ashlar.common.config.HostPort;
import io.ashlar.common.error.Reason;
import io.ashlar.common.error.StorageException;
import io.ashlar.common.file.FileTree;
import io.ashlar.ops.report.NbdUris;
import io.ashlar.ops.tool.IfEnded;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a child process, such as qemu-img or fio, use an export. With TLS, the child connects to a
 * {@link Relay} in a directory that only this user can enter, and so needs no certificate.
 */
public final class ToolEndpoint {

    private static final Logger LOG = LoggerFactory.getLogger(ToolEndpoint.class);

    private ToolEndpoint() {}

    /** Calls {@code tool} with an NBD URI that is valid until it returns. */
    public static <T> T with(
            NbdConnector connector,
            List<HostPort> servers,
            String export,
            Function<String, T> tool) {
        if (!connector.hasCertificate()) {
            return tool.apply(NbdUris.PLAIN.uri(servers.getFirst(), export));
        }
        ServedExport served = connector.probe(servers, export);
        Route route =
                new Route(
                        new NbdCluster(connector, _ -> List.of(served.server())),
                        export,
                        served.volumeId(),
                        Duration.ZERO,
                        Route.Timeouts.NO_FAILOVER);
        Path directory = privateDirectory();
        Path socket = directory.resolve("nbd");
        try (IfEnded _ = new IfEnded(() -> delete(directory));
                Relay _ = Relay.start(socket, route)) {
            String path =
                    URLEncoder.encode(socket.toString(), StandardCharsets.UTF_8)
                            .replace("+", "%20");
            return tool.apply("nbd+unix:///" + export + "?socket=" + path);
        } finally {
            delete(directory);
        }
    }

    private static Path privateDirectory() {
        try {
            return Files.createTempDirectory("ashlar-");
        } catch (IOException e) {
            throw StorageException.io("cannot create a directory in TMPDIR", e);
        }
    }

    private static void delete(Path directory) {
        try {
            FileTree.delete(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete {}: {}", directory, Reason.of(e));
        }
    }
}
