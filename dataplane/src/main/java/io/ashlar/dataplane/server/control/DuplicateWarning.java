package io.ashlar.dataplane.server.control;

import io.ashlar.common.id.ServerId;
import io.ashlar.dataplane.message.FromPeer;
import io.ashlar.dataplane.message.ToPeer;
import io.ashlar.dataplane.net.LinkHandler;
import io.ashlar.dataplane.net.PeerLink;
import io.ashlar.metadata.api.Answer;
import io.ashlar.metadata.api.MetadataClient;
import io.ashlar.metadata.api.Query;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Notifies a running server that a second process tried to register under the same server name and
 * was refused. The refused process sends this warning, so that the conflict appears in the logs of
 * both processes.
 */
public final class DuplicateWarning implements LinkHandler<ToPeer, FromPeer> {
    private static final long TIMEOUT_SECONDS = 2;

    private final CompletableFuture<Boolean> over = new CompletableFuture<>();

    private DuplicateWarning() {}

    /**
     * Connects to the process that is registered under this server's name. {@link IncomingLinks} in
     * that process logs the connection as a duplicate.
     */
    public static void send(
            MetadataClient client, ServerId self, ReachabilityCheck.Dialler dialler) {
        if (client.ask(new Query.ListServers()) instanceof Answer.Servers found) {
            found.servers().stream()
                    .filter(row -> row.id().equals(self))
                    .forEach(row -> {
                        DuplicateWarning warning = new DuplicateWarning();
                        Runnable close = dialler.dial(row, warning);
                        warning.over
                                .completeOnTimeout(false, TIMEOUT_SECONDS, TimeUnit.SECONDS)
                                .join();
                        close.run();
                    });
        }
    }

    @Override
    public void up(PeerLink<ToPeer> link) {
        over.complete(true);
    }

    @Override
    public void failed(String reason) {
        over.complete(false);
    }
}
